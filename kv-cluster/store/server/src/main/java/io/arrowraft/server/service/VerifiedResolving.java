package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.txn.Command;
import io.arrowraft.storage.txn.Done;
import io.arrowraft.storage.txn.ResolveLocks;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Resolves locks on a store that enforces grants. The locks may be in any table, so the store
 * leaves those whose primary key does not confirm the outcome that the client reports.
 *
 * @param statuses maps each start timestamp to the reported commit timestamp, or to 0
 */
record VerifiedResolving(Map<Long, Long> statuses, KeyRange range, GrantAuthority authority)
    implements RegionLockResolver.LockAction {
  private record Owner(Bytes primary, long startTs) {
    static Owner of(LockedKey locked) {
      return new Owner(locked.lock().primary(), locked.lock().startTs());
    }
  }

  /** Creates the action for the range that spans the keys, or for the region if there are none. */
  static VerifiedResolving of(
      Map<Long, Long> statuses, List<Bytes> keys, GrantAuthority authority) {
    KeyRange range =
        keys.isEmpty()
            ? KeyRange.ALL
            : Memcomparable.encode(
                new KeyRange(Collections.min(keys), Collections.max(keys).next()));
    return new VerifiedResolving(statuses, range, authority);
  }

  @Override
  public Set<Long> startTimestamps() {
    return statuses.keySet();
  }

  @Override
  public Command<Done> on(List<Bytes> keys) {
    return new ResolveLocks(keys, statuses);
  }

  @Override
  public CompletionStage<List<Bytes>> select(List<LockedKey> locks) {
    Map<Owner, CompletableFuture<OptionalLong>> outcomes = new LinkedHashMap<>();
    for (LockedKey locked : locks) {
      outcomes.computeIfAbsent(
          Owner.of(locked), owner -> authority.outcome(owner.primary(), owner.startTs()));
    }
    return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture<?>[]::new))
        .handle(
            (all, failure) -> {
              if (failure != null) {
                throw RegionErrors.serverIsBusy(
                    BusyCause.DEPENDENCY_UNAVAILABLE,
                    "the outcome of a transaction cannot be verified");
              }
              return locks.stream()
                  .filter(locked -> isReported(locked, outcomes.get(Owner.of(locked)).join()))
                  .map(LockedKey::key)
                  .toList();
            });
  }

  private boolean isReported(LockedKey locked, OptionalLong outcome) {
    return outcome.equals(OptionalLong.of(statuses.get(locked.lock().startTs())));
  }
}
