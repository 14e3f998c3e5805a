package io.arrowraft.raft.grpc;

import java.time.Duration;
import java.util.Objects;

/**
 * Limits and timeouts of the Raft transport.
 *
 * @param queuedMax maximum number of messages queued for one store
 * @param queuedBytesMax maximum total size of the messages queued for one store
 * @param batchBytesMax maximum size of a batch; a single larger message is still sent
 * @param reconnectDelay minimum delay before a broken stream is reopened
 * @param snapshotsMax maximum number of concurrent outgoing snapshots; further ones are rejected
 *     and retried later
 * @param snapshotTimeout time after which a snapshot transfer is aborted
 */
public record RpcTransportOptions(
    int queuedMax,
    long queuedBytesMax,
    long batchBytesMax,
    Duration reconnectDelay,
    int snapshotsMax,
    Duration snapshotTimeout) {
  public RpcTransportOptions {
    Objects.requireNonNull(reconnectDelay, "reconnectDelay");
    Objects.requireNonNull(snapshotTimeout, "snapshotTimeout");
    if (queuedMax < 1 || queuedBytesMax < batchBytesMax || batchBytesMax < 1 || snapshotsMax < 1) {
      throw new IllegalArgumentException("A Raft transport limit is out of range");
    }
  }

  public static RpcTransportOptions defaults() {
    return new RpcTransportOptions(
        65_536, 64 << 20, 2 << 20, Duration.ofMillis(200), 32, Duration.ofMinutes(5));
  }
}
