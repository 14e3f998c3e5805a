package io.arrowraft.server.split;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableSplitPointsTest {
  @Test
  void separatesOnlyTablesWithEnoughRequests() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      byte[] row = Memcomparable.encode(Bytes.wrap(TableKeys.rowKey(i < 9 ? 3 : 7 + i % 2, i)));
      // The samples of writes end with a timestamp.
      samples.add(KeyRange.point(i % 2 == 0 ? row : Arrays.copyOf(row, row.length + Long.BYTES)));
    }

    assertThat(TableSplitPoints.choose(Region.getDefaultInstance(), samples, 0.1))
        .containsExactly(startOf(7), startOf(8), startOf(9));
    assertThat(TableSplitPoints.choose(region(startOf(7), startOf(9)), samples, 0.1))
        .containsExactly(startOf(8));
  }

  @Test
  void regionWithinOneTableIsNotShared() {
    byte[] middle = Memcomparable.encode(Bytes.wrap(TableKeys.rowKey(7, 100)));

    assertThat(TableSplitPoints.isShared(region(startOf(7), startOf(8)))).isFalse();
    assertThat(TableSplitPoints.isShared(region(middle, startOf(8)))).isFalse();
    assertThat(TableSplitPoints.isShared(region(middle, new byte[0]))).isTrue();
    assertThat(TableSplitPoints.isShared(region(new byte[0], middle))).isTrue();
  }

  private static byte[] startOf(long tableId) {
    return Memcomparable.encode(Bytes.wrap(TableKeys.tablePrefix(tableId)));
  }

  private static Region region(byte[] start, byte[] end) {
    return Region.newBuilder()
        .setStartKey(ByteString.copyFrom(start))
        .setEndKey(ByteString.copyFrom(end))
        .build();
  }
}
