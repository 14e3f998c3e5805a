package io.arrowraft.raft.transport;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Buffers the messages that groups send on one thread and flushes them together from that same
 * thread. This produces one batch per destination store without waking another thread. Not
 * thread-safe: all messages must be sent from that thread.
 */
public final class BatchingTransport implements PeerTransport {
  private final PeerTransport transport;
  private final Consumer<Runnable> flushScheduler;
  private List<RaftEnvelope> buffered = new ArrayList<>();

  private BatchingTransport(PeerTransport transport, Consumer<Runnable> flushScheduler) {
    this.transport = Objects.requireNonNull(transport, "transport");
    this.flushScheduler = flushScheduler;
  }

  /**
   * Creates a transport for the groups of one loop. It flushes after the tasks already queued on
   * the loop have run.
   */
  public static BatchingTransport of(EventLoop loop, PeerTransport transport) {
    return new BatchingTransport(transport, loop::execute);
  }

  /**
   * Creates a transport for messages that are sent when a write becomes durable. It flushes after
   * each log batch.
   */
  public static PeerTransport of(LogStore logs, PeerTransport transport) {
    BatchingTransport batching = new BatchingTransport(transport, flush -> {});
    return logs.afterEachBatch(batching::flush) ? batching : transport;
  }

  @Override
  public void send(RaftEnvelope envelope) {
    if (buffered.isEmpty()) {
      flushScheduler.accept(this::flush);
    }
    buffered.add(envelope);
  }

  private void flush() {
    if (!buffered.isEmpty()) {
      List<RaftEnvelope> all = buffered;
      buffered = new ArrayList<>();
      transport.sendAll(all);
    }
  }

  @Override
  public void sendSnapshot(
      RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered) {
    transport.sendSnapshot(envelope, source, delivered);
  }
}
