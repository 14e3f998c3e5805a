package io.arrowraft.spark.write.transaction;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.table.TableName;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Identifies a micro-batch and decides whether it is written, skipped or rejected, based on the
 * stream's commit marker in the table.
 *
 * <p>The commit marker consists of a version byte followed by the number and the fingerprint of the
 * last committed batch.
 *
 * @param stream the query id in the checkpoint
 * @param fingerprint hash of the batch's entry in the offset log
 * @param previousFingerprint fingerprint of the preceding batch; 0 for the first batch
 * @param replacesAllRows whether the result is independent of earlier batches (complete mode)
 * @param accepted value of the {@code stream.accept-batch} option, which allows a batch that does
 *     not follow the commit marker
 */
public record StreamBatch(
    String stream,
    long number,
    long fingerprint,
    long previousFingerprint,
    boolean replacesAllRows,
    Optional<String> accepted)
    implements CommitMarker {
  private static final byte VERSION = 1;
  private static final int MARKER_BYTES = 1 + 2 * Long.BYTES;

  private record Marker(long number, long fingerprint) {
    boolean is(long otherNumber, long otherFingerprint) {
      return number == otherNumber && fingerprint == otherFingerprint;
    }
  }

  /** Returns the stream's commit marker, which is committed together with this batch. */
  @Override
  public Bytes marker() {
    return Bytes.wrap(
        ByteBuffer.allocate(MARKER_BYTES)
            .put(VERSION)
            .putLong(number)
            .putLong(fingerprint)
            .array());
  }

  /**
   * Returns true if the table has this batch already, and false if the batch is to be written.
   *
   * @throws RuntimeException a {@link TikvException} if writing it would skip or repeat rows
   */
  @Override
  public boolean isCommitted(TableName table, Optional<Bytes> stored) {
    Optional<Marker> marker = stored.map(bytes -> decode(table, bytes));
    if (marker.filter(last -> last.is(number, fingerprint)).isPresent()) {
      return true;
    }
    if (replacesAllRows) {
      return false;
    }
    if (lastNumber(marker) >= number) {
      requireAccepted(table, marker, token(number, fingerprint), "option '");
    } else {
      requirePredecessor(table, marker, "option '");
    }
    return false;
  }

  /**
   * Checks that the table has the preceding batch, or a later one. Does not use the fingerprint, so
   * it can be called before this batch is planned.
   */
  public void requirePredecessor(TableName table, Optional<Bytes> stored) {
    Optional<Marker> marker = stored.map(bytes -> decode(table, bytes));
    if (lastNumber(marker) < number) {
      requirePredecessor(table, marker, "the session's '" + TikvReadOptions.SESSION_PREFIX);
    }
  }

  private void requirePredecessor(TableName table, Optional<Marker> marker, String setting) {
    if (!marker.map(last -> last.is(number - 1, previousFingerprint)).orElse(number == 0)) {
      requireAccepted(table, marker, "after-" + token(number - 1, previousFingerprint), setting);
    }
  }

  private static long lastNumber(Optional<Marker> marker) {
    return marker.map(Marker::number).orElse(-1L);
  }

  private static String token(long batch, long hash) {
    return batch + "-" + HexFormat.of().toHexDigits(hash);
  }

  private void requireAccepted(
      TableName table, Optional<Marker> marker, String token, String setting) {
    if (!accepted.equals(Optional.of(token))) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Batch %d of stream %s cannot be written to table %s: %s To continue anyway, set %s%s' to '%s'."
              .formatted(
                  number,
                  stream,
                  table,
                  mismatch(lastNumber(marker)),
                  setting,
                  ConnectorOption.ACCEPT_BATCH,
                  token));
    }
  }

  private String mismatch(long last) {
    if (last < 0) {
      return "the table lacks batches 0 to %d. It was re-created, replaced or restored, or the checkpoint belongs to another table. Start the stream with a new checkpoint."
          .formatted(number - 1);
    }
    if (last < number - 1) {
      return "the table lacks batches %d to %d, probably because it was restored from a backup. To write them again, delete the entries after batch %d from the checkpoint's folders 'offsets' and 'commits', together with their hidden .crc files."
          .formatted(last + 1, number - 1, last);
    }
    String reason =
        last < number
            ? "the table has a different batch %d than the checkpoint."
            : "the table has batches up to %d, and this batch is not a replay of the last one.";
    return reason.formatted(last)
        + " The checkpoint or the table was restored from a copy, so rows could be repeated or"
        + " missing. Restore a checkpoint and a table that belong together.";
  }

  private Marker decode(TableName table, Bytes stored) {
    ByteBuffer bytes = ByteBuffer.wrap(stored.unsafeArray());

    if (stored.length() != MARKER_BYTES || bytes.get() != VERSION) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "The marker of stream %s in table %s has an unknown format (%s). Upgrade the connector."
              .formatted(stream, table, stored));
    }
    return new Marker(bytes.getLong(), bytes.getLong());
  }
}
