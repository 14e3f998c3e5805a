package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.flow.SpaceClass;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * A command that reads a snapshot and returns the mutations to write.
 *
 * @param <R> the result type
 */
public interface WriteCommand<R> {
  /** Returns the keys that no other command may evaluate or write concurrently. May be empty. */
  List<Bytes> latchKeys();

  /**
   * Returns whether the latches are taken in shared mode. Blind writes may run concurrently on the
   * same keys; they conflict only with commands that read.
   */
  default boolean sharesLatches() {
    return false;
  }

  /** Returns the bytes of memory that the command holds while it is pending. */
  long byteSize();

  /** Returns the category under which the command is counted in load statistics, if any. */
  default Optional<QueryKind> kind() {
    return Optional.empty();
  }

  /**
   * Returns whether the command adds data. Commands that only free space or finish earlier work are
   * admitted even when the disk is nearly full or the engine has a backlog.
   */
  default boolean addsData() {
    return true;
  }

  /** Classifies a command that adds data. Called only while the disk is nearly full. */
  default SpaceClass spaceClass() {
    return SpaceClass.DATA;
  }

  /**
   * Returns whether {@link #evaluate} must run on a worker because it reads data or encodes large
   * values. Otherwise it runs on the thread that took the snapshot.
   */
  default boolean needsWorker() {
    return true;
  }

  /**
   * Computes the mutations from the snapshot alone. If this throws, the command fails with that
   * exception and nothing is written.
   */
  WriteOutcome<R> evaluate(RegionSnapshot snapshot);

  /**
   * Computes the mutations of a blind write, which depends only on the region's range. Such a write
   * needs no snapshot and may be proposed in any term. Returns empty for other commands. If this
   * throws, the command fails with that exception and nothing is written.
   *
   * @param region the region at the epoch version of the request
   */
  default Optional<WriteOutcome<R>> evaluateBlindly(Region region) {
    return Optional.empty();
  }
}
