package io.arrowraft.spark.write.transaction;

import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A write with the options {@code txnAppId} and {@code txnVersion}. Its commit marker is a format
 * byte followed by the version number in big-endian order.
 */
public record ApplicationWrite(TikvWriteOptions.Version version) implements CommitMarker {
  private static final byte FORMAT = 1;
  private static final int MARKER_BYTES = 1 + Long.BYTES;

  @Override
  public String stream() {
    return StreamMarkers.ofApplication(version.applicationId());
  }

  @Override
  public Bytes marker() {
    return Bytes.wrap(
        ByteBuffer.allocate(MARKER_BYTES).put(FORMAT).putLong(version.number()).array());
  }

  @Override
  public boolean isCommitted(TableName table, Optional<Bytes> stored) {
    if (stored.isEmpty()) {
      return false;
    }
    ByteBuffer bytes = ByteBuffer.wrap(stored.get().unsafeArray());
    if (bytes.remaining() != MARKER_BYTES || bytes.get() != FORMAT) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "The marker of application %s in table %s has an unknown format (%s). Upgrade the connector."
              .formatted(version.applicationId(), table, stored.get()));
    }
    return bytes.getLong() >= version.number();
  }
}
