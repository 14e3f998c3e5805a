package io.arrowraft.spark.write.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.TableName;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StreamBatchTest {
  private static final TableName TABLE = TableName.parse("shop.events");
  private static final StreamBatch FIFTH = batch(5, 50, 40);

  private static StreamBatch batch(long number, long fingerprint, long previous) {
    return new StreamBatch("q", number, fingerprint, previous, false, Optional.empty());
  }

  private static Optional<Bytes> marker(long number, long fingerprint) {
    return Optional.of(batch(number, fingerprint, 0).marker());
  }

  private static void assertRejected(Optional<Bytes> marker, String words) {
    assertThatThrownBy(() -> FIFTH.isCommitted(TABLE, marker)).hasMessageContaining(words);
  }

  @Test
  void writesNextBatchAndSkipsReplay() {
    assertThat(batch(0, 1, 0).isCommitted(TABLE, Optional.empty())).isFalse();
    assertThat(FIFTH.isCommitted(TABLE, marker(4, 40))).isFalse();
    assertThat(FIFTH.isCommitted(TABLE, marker(5, 50))).isTrue();
  }

  @Test
  void rejectsBatchThatDoesNotFollowLastCommittedBatch() {
    assertRejected(Optional.empty(), "lacks batches 0 to 4");
    assertRejected(marker(3, 30), "lacks batches 4 to 4");
    assertRejected(marker(4, 41), "different batch 4");
    assertRejected(marker(5, 51), "is not a replay");
    assertRejected(marker(6, 60), "is not a replay");
  }

  @Test
  void acceptBatchOptionAllowsOnlyNamedBatchAndStillSkipsItsReplay() {
    Optional<String> accepted = Optional.of("5-0000000000000032");
    StreamBatch named = new StreamBatch("q", 5, 50, 40, false, accepted);
    assertThat(named.isCommitted(TABLE, marker(9, 90))).isFalse();
    assertThat(named.isCommitted(TABLE, marker(5, 50))).isTrue();
    StreamBatch replanned = new StreamBatch("q", 5, 51, 40, false, accepted);
    assertThatThrownBy(() -> replanned.isCommitted(TABLE, marker(9, 90)))
        .hasMessageContaining("'5-0000000000000033'");
  }

  @Test
  void acceptBatchOptionForMissingBatchesDoesNotAllowRepeatedBatch() {
    StreamBatch named =
        new StreamBatch("q", 5, 50, 40, false, Optional.of("after-4-0000000000000028"));
    assertThat(named.isCommitted(TABLE, marker(2, 20))).isFalse();
    assertThatThrownBy(() -> named.isCommitted(TABLE, marker(5, 51)))
        .hasMessageContaining("is not a replay");
  }

  @Test
  void rejectsCommitMarkerWithNewerFormatVersion() {
    assertRejected(Optional.of(Bytes.ofHex("02" + "00".repeat(16))), "unknown format");
  }
}
