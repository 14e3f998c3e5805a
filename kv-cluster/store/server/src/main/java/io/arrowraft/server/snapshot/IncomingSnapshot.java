package io.arrowraft.server.snapshot;

import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.storage.engine.Engine;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Receives one Raft snapshot: reserves its key range, then stores its data in the engine until it
 * can be installed. The data arrives one piece at a time and is processed on the region's apply
 * loop.
 */
final class IncomingSnapshot implements SnapshotSink {
  private final Engine engine;
  private final Reservations ranges;
  private final EventLoop applyLoop;
  private final SnapshotManifest manifest;
  private final SnapshotBudget budget;
  private final BooleanSupplier destroyed;
  private final Function<SnapshotStaging, CompletionStage<Void>> staged;

  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private SnapshotStaging staging;
  private boolean reserved;
  private boolean ended;

  /** Reserves key ranges, so that the store's regions and snapshots do not overlap. Thread-safe. */
  interface Reservations {
    /**
     * Tries to reserve the range of an incoming snapshot until {@link #release}. The range must not
     * overlap another snapshot or another region, except for regions that have been merged into the
     * incoming one.
     */
    CompletionStage<Boolean> reserve(SnapshotManifest incoming);

    void release(long regionId);
  }

  /**
   * Creates the receiver.
   *
   * @param budget already counts this snapshot, and is notified when the transfer ends
   * @param destroyed returns whether the replica has been destroyed; called on the apply loop.
   *     Destroying a replica removes its staged chunks and range reservation, so any that exist
   *     afterwards belong to a later replica
   * @param staged takes ownership of the fully staged snapshot; completes when the Raft message
   *     that announces the snapshot may be delivered
   */
  IncomingSnapshot(
      Engine engine,
      Reservations ranges,
      EventLoop applyLoop,
      SnapshotManifest manifest,
      SnapshotBudget budget,
      BooleanSupplier destroyed,
      Function<SnapshotStaging, CompletionStage<Void>> staged) {
    this.engine = engine;
    this.ranges = ranges;
    this.applyLoop = applyLoop;
    this.manifest = manifest;
    this.budget = budget;
    this.destroyed = destroyed;
    this.staged = staged;
  }

  @Override
  public CompletionStage<Void> write(byte[] piece) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    applyLoop.execute(
        () -> {
          if (hasEnded()) {
            result.completeExceptionally(
                RegionErrors.staleCommand("the snapshot transfer was aborted"));
          } else if (staging == null) {
            reserve(piece, result);
          } else {
            take(piece, result);
          }
        });
    return result;
  }

  private boolean hasEnded() {
    if (destroyed.getAsBoolean()) {
      end();
    }
    return ended;
  }

  private void end() {
    if (!ended) {
      ended = true;
      budget.endReceiving();
    }
  }

  private void reserve(byte[] piece, CompletableFuture<Void> result) {
    ranges
        .reserve(manifest)
        .thenAccept(granted -> applyLoop.execute(() -> onReserved(granted, piece, result)));
  }

  private void onReserved(boolean granted, byte[] piece, CompletableFuture<Void> result) {
    if (!granted) {
      end();
      result.completeExceptionally(
          RegionErrors.serverIsBusy(
              BusyCause.OPERATION_IN_PROGRESS,
              "the range of region "
                  + manifest.getRegion().getId()
                  + " overlaps another replica or snapshot on this store"));
    } else if (hasEnded()) {
      if (!destroyed.getAsBoolean()) {
        ranges.release(manifest.getRegion().getId());
      }
      result.completeExceptionally(RegionErrors.staleCommand("the snapshot transfer was aborted"));
    } else {
      reserved = true;
      staging = new SnapshotStaging(engine, manifest);
      take(piece, result);
    }
  }

  private void take(byte[] piece, CompletableFuture<Void> result) {
    if (piece.length == 0) {
      fail(result, "a piece is empty");
      return;
    }
    chunk.write(piece, 1, piece.length - 1);
    if (piece[0] == OutgoingSnapshot.CHUNK_ENDS) {
      byte[] whole = chunk.toByteArray();
      chunk.reset();
      if (staging.add(whole) == SnapshotStaging.Progress.DAMAGED) {
        fail(result, "a chunk is corrupt");
        return;
      }
    }
    // Throttle by delaying completion: the next piece is requested only afterwards.
    Duration delay = budget.paceIn(piece.length);
    if (delay.isZero()) {
      result.complete(null);
    } else {
      applyLoop.schedule(delay, () -> result.complete(null));
    }
  }

  @Override
  public CompletionStage<Void> finish() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    applyLoop.execute(
        () -> {
          if (hasEnded() || staging == null) {
            result.completeExceptionally(
                RegionErrors.staleCommand("the snapshot transfer was aborted"));
          } else if (staging.progress() != SnapshotStaging.Progress.COMPLETE) {
            fail(result, "the stream ended before the final chunk");
          } else {
            end();
            staged
                .apply(staging)
                .whenComplete((none, failure) -> Async.complete(result, none, failure));
          }
        });
    return result;
  }

  @Override
  public void abort() {
    applyLoop.execute(() -> fail(new CompletableFuture<>(), "the stream was interrupted"));
  }

  private void fail(CompletableFuture<Void> result, String reason) {
    result.completeExceptionally(
        RegionErrors.other(
            "Dropped the snapshot of region " + manifest.getRegion().getId() + ": " + reason));
    if (!hasEnded()) {
      end();
      if (reserved) {
        staging.discard();
        ranges.release(manifest.getRegion().getId());
      }
    }
  }
}
