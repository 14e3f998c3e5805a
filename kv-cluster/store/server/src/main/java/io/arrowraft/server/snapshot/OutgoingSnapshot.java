package io.arrowraft.server.snapshot;

import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.HoldingTask;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Streams the chunks of a {@link FrozenRegion} in pieces that fit the transport. The first byte of
 * each piece indicates whether it is the last of its chunk. Chunks are read on a worker thread.
 */
final class OutgoingSnapshot implements SnapshotSource {
  static final byte CHUNK_CONTINUES = 0;
  static final byte CHUNK_ENDS = 1;
  private static final int PIECE_BYTES_MAX = 1 << 20;

  /**
   * Maximum number of attempts to reserve memory for a chunk. The chunk is then sent without a
   * reservation, because Raft must make progress.
   */
  private static final int WAITS_MAX = 10;

  private static final Duration WAIT = Duration.ofMillis(100);

  private final FrozenRegion region;
  private final WorkerPool workers;
  private final EventLoop timers;
  private final SnapshotBudget budget;
  private final Consumer<CorruptDataException> unreadable;
  private final Optional<MemoryReservation> memory;
  private int waits;
  private byte[] chunk = {};
  private int sent;
  private boolean closed;

  /**
   * Creates the sender.
   *
   * @param timers schedules the delays for throttling
   * @param budget notified once, when the engine snapshot is released
   * @param unreadable notified if the region's data is corrupt; another replica must then send the
   *     snapshot
   */
  OutgoingSnapshot(
      FrozenRegion region,
      WorkerPool workers,
      EventLoop timers,
      SnapshotBudget budget,
      Consumer<CorruptDataException> unreadable) {
    this.unreadable = unreadable;
    this.region = region;
    this.workers = workers;
    this.timers = timers;
    this.budget = budget;
    this.memory = budget.openReservation();
  }

  @Override
  public CompletionStage<Optional<byte[]>> next() {
    CompletableFuture<Optional<byte[]>> result = new CompletableFuture<>();
    try {
      workers.execute(new HoldingTask(() -> read(result), this::close));
    } catch (RejectedExecutionException full) {
      result.completeExceptionally(
          RegionErrors.serverIsBusy(BusyCause.QUEUE_FULL, "workers are busy"));
    }
    return result;
  }

  private void read(CompletableFuture<Optional<byte[]>> result) {
    if (!mayReadNext()) {
      timers.schedule(
          WAIT,
          () -> next().whenComplete((piece, failure) -> Async.complete(result, piece, failure)));
      return;
    }
    Optional<byte[]> piece;
    try {
      piece = nextPiece();
    } catch (EngineException failure) {
      if (failure instanceof CorruptDataException corruption) {
        unreadable.accept(corruption);
      }
      result.completeExceptionally(failure);
      return;
    }
    Duration delay = piece.map(bytes -> budget.paceOut(bytes.length)).orElse(Duration.ZERO);
    if (delay.isZero()) {
      result.complete(piece);
    } else {
      timers.schedule(delay, () -> result.complete(piece));
    }
  }

  /**
   * Returns whether the next piece may be read: memory is available or the wait limit is reached.
   */
  private synchronized boolean mayReadNext() {
    boolean enough =
        closed
            || sent < chunk.length
            || memory.isEmpty()
            || memory.get().tryGrow(budget.limits().chunkBytes())
            || ++waits >= WAITS_MAX;
    waits = enough ? 0 : waits;
    return enough;
  }

  private synchronized Optional<byte[]> nextPiece() {
    if (closed) {
      return Optional.empty();
    }
    if (sent == chunk.length) {
      Optional<byte[]> next = region.next();
      if (next.isEmpty()) {
        return Optional.empty();
      }
      chunk = next.get();
      memory.ifPresent(reservation -> reservation.resize(chunk.length));
      sent = 0;
    }
    int end = Math.min(chunk.length, sent + PIECE_BYTES_MAX - 1);
    byte[] piece = new byte[1 + end - sent];
    piece[0] = end == chunk.length ? CHUNK_ENDS : CHUNK_CONTINUES;
    System.arraycopy(chunk, sent, piece, 1, end - sent);
    sent = end;
    return Optional.of(piece);
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      chunk = Arrays.copyOf(chunk, 0);
      region.close();
      memory.ifPresent(MemoryReservation::close);
      budget.endSending();
    }
  }
}
