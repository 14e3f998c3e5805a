package io.arrowraft.server.txn;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.storage.engine.WouldBlockException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The scheduler's state for one command. Mutable fields are confined to its region's loop, except
 * that the evaluating thread stores the outcome before it hands the command back to the loop.
 *
 * @param <R> the command's result type
 */
final class PendingWrite<R> {
  enum State {
    WAITING,
    RUNNING,
    DONE
  }

  final RegionContext request;
  final WriteCommand<R> command;
  final long byteSize;
  final long sinceNanos;
  final EventLoop loop;
  final Latches.Ticket ticket;
  final CompletableFuture<R> result = new CompletableFuture<>();
  State state = State.WAITING;
  Timer timer;

  /**
   * The outcome of evaluating the command. Null if the command has not been evaluated or the
   * evaluation failed.
   */
  WriteOutcome<R> outcome;

  /** The reason the evaluation failed, or null. */
  Throwable evaluationFailure;

  /**
   * Creates the state for a command.
   *
   * @param byteSize the size of the command
   * @param granted called on the loop when a command that had to wait has acquired its latches
   */
  PendingWrite(
      RegionContext request,
      WriteCommand<R> command,
      long byteSize,
      long sinceNanos,
      EventLoop loop,
      Consumer<PendingWrite<?>> granted) {
    this.request = request;
    this.command = command;
    this.sinceNanos = sinceNanos;
    this.byteSize = byteSize;
    this.loop = loop;
    this.ticket =
        new Latches.Ticket(
            command.latchKeys(), command.sharesLatches(), loop, () -> granted.accept(this));
  }

  /** Evaluates the command, unless an earlier call has done so. */
  void evaluate(RegionStore regions, RegionSnapshot snapshot) {
    if (outcome != null || evaluationFailure != null) {
      return;
    }
    try {
      outcome = command.evaluate(snapshot);
    } catch (WouldBlockException retry) {
      throw retry;
    } catch (RuntimeException failure) {
      evaluationFailure = regions.readFailure(request.regionId(), failure);
    } catch (StackOverflowError overflow) {
      // The command must complete, or its latches would block its keys forever.
      evaluationFailure = overflow;
    }
  }

  /**
   * Evaluates a command without a snapshot.
   *
   * @return false if the command needs a snapshot
   */
  boolean evaluateBlindly(Region region) {
    try {
      Optional<WriteOutcome<R>> decided = command.evaluateBlindly(region);
      outcome = decided.orElse(null);
      return decided.isPresent();
    } catch (RegionErrorException rejection) {
      evaluationFailure = rejection;
      return true;
    }
  }

  /** Returns whether the command has mutations to write. */
  boolean writes() {
    return outcome != null && !outcome.mutations().isEmpty();
  }

  /**
   * Releases the command's resources other than latches, once its mutations are applied or have
   * definitely failed.
   */
  void releaseResources(boolean applied) {
    if (outcome != null) {
      outcome.cleanup().run(applied);
    }
  }

  void stopTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
