package io.arrowraft.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PartRangesTest {
  private static final PartId INDEX = new PartId(PartId.Kind.INDEX, 5, 1);
  private static final PartId ROWS = new PartId(PartId.Kind.ROWS, 5, 0);
  private static final PartId LATER_ROWS = new PartId(PartId.Kind.ROWS, 7, 0);
  private static final KeyRange INDEX_KEYS = TableKeys.indexRange(5, 1);
  private static final KeyRange ROW_KEYS = TableKeys.tableRange(5);
  private static final KeyRange LATER_KEYS = TableKeys.tableRange(7);

  private final PartRanges parts = new PartRanges(List.of(LATER_ROWS, ROWS, INDEX), 7);

  @Test
  void ordersPartsLikeTheirKeys() {
    PartId secondIndex = new PartId(PartId.Kind.INDEX, 5, 2);
    assertThat(
            Stream.of(PartId.KEYS, LATER_ROWS, ROWS, secondIndex, INDEX).sorted(PartRanges.ORDER))
        .containsExactly(INDEX, secondIndex, ROWS, LATER_ROWS, PartId.KEYS);
  }

  @Test
  void keysBetweenPartsBelongToNone() {
    assertThat(parts.find(ROW_KEYS.start())).contains(ROWS);
    assertThat(parts.find(ROW_KEYS.end())).isEmpty();
    assertThat(parts.find(Bytes.EMPTY)).isEmpty();
    assertThat(parts.overlapping(new KeyRange(INDEX_KEYS.end(), LATER_KEYS.start())))
        .containsExactly(ROWS);
  }

  @Test
  void returnsOneRangeForEachRegionWithParts() {
    Bytes inside = KeyRange.point(ROW_KEYS.start()).end();
    assertThat(parts.byRegion(new TreeSet<>()))
        .containsExactly(new KeyRange(INDEX_KEYS.start(), LATER_KEYS.end()));
    assertThat(parts.byRegion(new TreeSet<>(List.of(inside, ROW_KEYS.end(), LATER_KEYS.start()))))
        .containsExactly(
            new KeyRange(INDEX_KEYS.start(), inside),
            new KeyRange(inside, ROW_KEYS.end()),
            LATER_KEYS);
  }
}
