package io.arrowraft.pd.replication;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateSnapshotChunks;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.raft.core.RaftSnapshot;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.runtime.Invariant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Receives one Raft snapshot at a time. Each chunk is staged in the engine, alongside the live
 * records, before the next is accepted, so at most one chunk is in memory. The staged records
 * replace the live ones in a single batch. A crash before that leaves the old state, and the leader
 * resends the snapshot. Thread-safe.
 */
final class IncomingSnapshots {
  /**
   * Maximum size of a snapshot, in bytes. It is larger than the state of any cluster, and keeps an
   * oversized snapshot from filling the disk.
   */
  private static final long BYTES_MAX = 4L << 30;

  private final StateRecordStore records;
  private final StateWriter writer;
  private Arriving arriving;
  private RaftSnapshot arrived;
  private boolean installing;

  IncomingSnapshots(StateRecordStore records, StateWriter writer) {
    this.records = records;
    this.writer = writer;
  }

  /** Returns a sink for a snapshot's content, or empty while another snapshot is in progress. */
  synchronized Optional<SnapshotSink> accept(RaftSnapshot snapshot) {
    if (arriving != null || arrived != null) {
      return Optional.empty();
    }
    arriving = new Arriving(snapshot);
    // Remove records left staged by an earlier snapshot or a crash.
    writer.run(records::dropStaged, () -> {});
    return Optional.of(arriving);
  }

  /**
   * Replaces the state with a fully received snapshot.
   *
   * @param mark log position and membership of the snapshot
   * @param installed receives the new state, on the owner's event loop
   */
  void install(RaftSnapshot snapshot, StateRecordStore.Mark mark, Consumer<PdState> installed) {
    synchronized (this) {
      Invariant.check(
          snapshot.equals(arrived) && !installing,
          "Cannot install a snapshot whose content has not been received",
          "snapshot",
          snapshot,
          "arrived",
          arrived);
      // No other snapshot may be accepted until installation completes.
      installing = true;
    }
    CompletableFuture<PdState> state = new CompletableFuture<>();
    writer.run(
        () -> state.complete(records.install(mark)),
        () -> {
          synchronized (this) {
            installing = false;
            arrived = null;
          }
          installed.accept(state.join());
        });
  }

  /** Returns whether the snapshot's content has been fully received. */
  synchronized boolean has(RaftSnapshot snapshot) {
    return snapshot.equals(arrived);
  }

  /** Discards the received snapshot unless it is being installed. */
  synchronized void drop() {
    if (!installing) {
      arrived = null;
    }
  }

  private synchronized void end(Arriving ended, RaftSnapshot snapshot) {
    if (arriving == ended) {
      arriving = null;
      arrived = snapshot;
    }
  }

  private final class Arriving implements SnapshotSink {
    private final RaftSnapshot snapshot;
    private long bytes;

    Arriving(RaftSnapshot snapshot) {
      this.snapshot = snapshot;
    }

    @Override
    public CompletionStage<Void> write(byte[] chunk) {
      bytes += chunk.length;
      if (bytes > BYTES_MAX) {
        return CompletableFuture.failedFuture(
            new IllegalStateException("The snapshot is larger than " + BYTES_MAX + " bytes"));
      }
      List<StateWrite> read;
      try {
        read = StateSnapshotChunks.decode(UnsafeByteOperations.unsafeWrap(chunk));
        // Load the records into a scratch state first, so that invalid records never reach the
        // engine.
        PdState probe = new PdState();
        read.forEach(record -> probe.load(record.key(), record.value()));
      } catch (RuntimeException malformed) {
        return CompletableFuture.failedFuture(malformed);
      }
      CompletableFuture<Void> kept = new CompletableFuture<>();
      writer.run(() -> records.stage(read), () -> kept.complete(null));
      return kept;
    }

    @Override
    public CompletionStage<Void> finish() {
      end(this, snapshot);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void abort() {
      end(this, null);
    }
  }
}
