package io.arrowraft.kv.txn;

import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * State of a one-phase or async commit: the extra fields sent with the prewrites, and the results
 * that the stores returned. Once a prewrite has been sent, the transaction may commit without any
 * further request from the client, so a lost response makes the outcome unknown. Confined to the
 * client's event loop.
 */
final class CommitProtocol {
  private final boolean onePhase;
  private final boolean async;
  private final Bytes primary;
  private final List<Bytes> locked;
  private final int mutations;
  private final long commitTsLowerBound;
  private final long maxCommitTs;
  private final Set<Bytes> inDoubt = new HashSet<>();
  private boolean lostOnePhase;
  private boolean fellBack;
  private long onePhaseTs;
  private long minCommitTs;

  /**
   * Creates the protocol state for one commit.
   *
   * @param latest a timestamp greater than all commits that this commit must follow
   * @param newest the highest commit timestamp that the fences allow
   */
  CommitProtocol(CommitModes modes, Writes writes, List<Bytes> locked, long latest, long newest) {
    long keyBytes = locked.stream().mapToLong(Bytes::length).sum();
    this.onePhase = modes.onePhase() || writes.oneRound();
    // A check-only mutation leaves no lock, so async commit recovery could not determine whether
    // the check passed.
    this.async =
        (modes.async() || writes.oneRound())
            && locked.size() == writes.mutations().size()
            && locked.size() <= modes.asyncKeysMax()
            && keyBytes <= modes.asyncKeyBytesMax();
    this.primary = writes.primary();
    this.locked = locked;
    this.mutations = writes.mutations().size();
    this.commitTsLowerBound = latest + 1;
    this.maxCommitTs =
        Math.min(
            newest,
            Timestamp.of(new Timestamp(latest).physicalMillis() + modes.laterAtMost().toMillis(), 0)
                .value());
  }

  /** Returns whether a one-phase or async commit should be attempted. */
  static boolean isApplicable(CommitModes modes, Writes writes, List<Bytes> locked) {
    return (modes.onePhase() || writes.oneRound() || modes.async()) && !locked.isEmpty();
  }

  /** Adds the one-phase and async commit fields to a prewrite request. */
  void addTo(PrewriteRequest.Builder request, List<Mutation> batch) {
    request.setMinCommitTs(commitTsLowerBound).setMaxCommitTs(maxCommitTs);
    request.setTryOnePc(isOnePhase(batch));
    if (async) {
      request.setUseAsyncCommit(true);
      if (batch.stream().anyMatch(mutation -> mutation.key().equals(primary))) {
        locked.stream()
            .filter(key -> !key.equals(primary))
            .forEach(key -> request.addSecondaries(Wire.of(key)));
      }
    }
  }

  /**
   * Returns whether a batch can use one-phase commit, which requires all keys in one request.
   * Checked per attempt because regions may split.
   */
  private boolean isOnePhase(List<Mutation> batch) {
    return onePhase && batch.size() == mutations;
  }

  /** Records the response to a successful prewrite. */
  void onPrewritten(List<Mutation> batch, PrewriteResponse response) {
    batch.forEach(mutation -> inDoubt.remove(mutation.key()));
    if (response.getOnePcCommitTs() != 0) {
      onePhaseTs = response.getOnePcCommitTs();
    } else if (response.getMinCommitTs() == 0) {
      fellBack = true;
    } else if (Long.compareUnsigned(response.getMinCommitTs(), minCommitTs) > 0) {
      minCommitTs = response.getMinCommitTs();
    }
  }

  /**
   * Marks the keys of a prewrite as in doubt if a response was lost. They stay in doubt until a
   * retry succeeds, and the commit may end before any retry does.
   */
  void inDoubt(List<Mutation> batch, Backoff attempts) {
    if (attempts.isOutcomeUnknown()) {
      lostOnePhase |= isOnePhase(batch);
      batch.forEach(mutation -> inDoubt.add(mutation.key()));
    }
  }

  /**
   * Returns whether the prewrites committed the transaction in one phase. Valid after all prewrites
   * have succeeded.
   */
  boolean isCommitted() {
    return onePhaseTs != 0;
  }

  /**
   * Returns whether the prewrites committed the transaction by async commit. Valid after all
   * prewrites have succeeded.
   */
  boolean isCommittedAsync() {
    return async && !fellBack && minCommitTs != 0;
  }

  long commitTs() {
    return onePhaseTs != 0 ? onePhaseTs : minCommitTs;
  }

  /** Returns whether the response to a one-phase commit request was lost. */
  boolean hasLostOnePhase() {
    return lostOnePhase;
  }

  /**
   * Returns whether the transaction may have committed even though a prewrite failed. That is
   * possible if a prewrite response was lost, unless the store then rejected a key that the
   * transaction locks: had the lost attempt committed, the store would have found its commit record
   * instead. A key with only an existence check has no commit record, so its rejection proves
   * nothing.
   */
  boolean mayHaveCommitted(Throwable failure) {
    Optional<Bytes> rejected = Optional.empty();
    if (failure instanceof TransactionAbortedException aborted) {
      rejected = aborted.key();
    } else if (failure instanceof InvalidRequestException invalid) {
      rejected = invalid.key();
    }
    return !inDoubt.isEmpty() && rejected.filter(locked::contains).isEmpty();
  }
}
