package io.arrowraft.raft;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * The dependencies of a Raft group.
 *
 * @param loop the loop that owns the group
 * @param random the source of election timeouts; used only on the loop
 * @param transport the transport for messages sent from the loop
 * @param durableTransport the transport for votes and acknowledgements, which are sent from the
 *     log's thread once their write is durable
 * @param storeId the ID by which peers address this replica's node
 * @param meters metrics shared by all groups of a node
 */
public record GroupServices(
    EventLoop loop,
    TimeSource time,
    RandomGenerator random,
    LogStore logs,
    PeerTransport transport,
    PeerTransport durableTransport,
    long storeId,
    RaftMeters meters) {
  public GroupServices {
    Objects.requireNonNull(loop, "loop");
    Objects.requireNonNull(time, "time");
    Objects.requireNonNull(random, "random");
    Objects.requireNonNull(logs, "logs");
    Objects.requireNonNull(transport, "transport");
    Objects.requireNonNull(durableTransport, "promises");
    Objects.requireNonNull(meters, "meters");
  }

  /** Returns a copy that uses a different log store. */
  public GroupServices withLogs(LogStore other) {
    return new GroupServices(
        loop, time, random, other, transport, durableTransport, storeId, meters);
  }

  /** Creates services that use one transport for all messages. */
  public GroupServices(
      EventLoop loop,
      TimeSource time,
      RandomGenerator random,
      LogStore logs,
      PeerTransport transport,
      long storeId,
      RaftMeters meters) {
    this(loop, time, random, logs, transport, transport, storeId, meters);
  }
}
