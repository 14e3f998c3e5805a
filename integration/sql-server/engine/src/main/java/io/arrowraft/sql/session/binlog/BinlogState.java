package io.arrowraft.sql.session.binlog;

import io.arrowraft.function.encoding.GtidSet;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import java.time.Duration;

/**
 * The identity and the extent of the binlog.
 *
 * @param uuid the source id of the GTIDs
 * @param active false after the last database was turned off
 * @param checkpoint the timestamp up to which all commits are in the log
 * @param lastGap describes the newest gap; empty if there has been none
 */
public record BinlogState(
    String uuid, boolean active, long checkpoint, BinlogPosition end, String lastGap) {
  /** Differs from the small ids that replicas usually have. */
  public static final int SERVER_ID = 2_000_004_000;

  /** Without any SQL server for this long, garbage collection may pass the checkpoint. */
  private static final Duration SAFE_POINT_TTL = Duration.ofHours(24);

  public BinlogState deactivated() {
    return new BinlogState(uuid, false, checkpoint, end, "");
  }

  /** Returns the set of the GTIDs up to a number. */
  public GtidSet gtids(long last) {
    return new GtidSet().add(uuid, 1, last);
  }

  /** Keeps garbage collection before the checkpoint, or releases it if the log is not active. */
  public void updateSafePoint(KvClient client) {
    // If garbage collection has already passed the checkpoint, the next change query fails.
    client.await(
        client
            .serviceSafePoint("binlog", new Timestamp(checkpoint))
            .register(active ? SAFE_POINT_TTL : Duration.ZERO));
  }
}
