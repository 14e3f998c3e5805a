package io.arrowraft.raft.transport;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Buffers the messages that groups send on one thread and flushes them together from that thread.
 * This produces one batch per store without waking another thread. Messages must be sent only from
 * that thread.
 */
public final class BatchingTransport implements PeerTransport {
  private final PeerTransport transport;
  private final Consumer<Runnable> endOfTurn;
  private List<RaftEnvelope> gathered = new ArrayList<>();

  private BatchingTransport(PeerTransport transport, Consumer<Runnable> endOfTurn) {
    this.transport = Objects.requireNonNull(transport, "transport");
    this.endOfTurn = endOfTurn;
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
    BatchingTransport turn = new BatchingTransport(transport, flush -> {});
    return logs.afterEachBatch(turn::flush) ? turn : transport;
  }

  @Override
  public void send(RaftEnvelope envelope) {
    if (gathered.isEmpty()) {
      endOfTurn.accept(this::flush);
    }
    gathered.add(envelope);
  }

  private void flush() {
    if (!gathered.isEmpty()) {
      List<RaftEnvelope> all = gathered;
      gathered = new ArrayList<>();
      transport.sendAll(all);
    }
  }

  @Override
  public void sendSnapshot(
      RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered) {
    transport.sendSnapshot(envelope, source, delivered);
  }
}
