package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.security.GrantAuthority;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.KeyAccess.Kind;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Applies the users and grants that are stored in the catalog. Thread-safe. */
public final class CatalogGrants implements GrantAuthority {
  private final Supplier<CompletableFuture<AsyncClient>> client;
  private final PolicyCache policies;

  /**
   * Creates the authority without reading anything.
   *
   * @param client must have a role to which grants do not apply
   * @param stalenessMax the longest time for which a revoked privilege remains usable
   */
  public CatalogGrants(
      Supplier<CompletableFuture<AsyncClient>> client, TimeSource time, Duration stalenessMax) {
    this.client = client;
    this.policies = new PolicyCache(client, time, stalenessMax);
  }

  /** A decision that may throw {@link Denial}, or fail with it. */
  private interface Decision<T> {
    CompletableFuture<T> decide(GrantPolicy policy, boolean isCurrent);
  }

  /** Decides with the cached policy, and again with the current one before it denies. */
  private <T> CompletableFuture<T> withPolicy(Decision<T> decision) {
    Supplier<CompletableFuture<T>> withCurrent =
        () -> policies.current().thenCompose(policy -> decision.decide(policy, true));
    Optional<GrantPolicy> recent = policies.recent();
    if (recent.isEmpty()) {
      return withCurrent.get();
    }
    return CompletableFuture.completedFuture(recent.get())
        .thenCompose(policy -> decision.decide(policy, false))
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof Denial
                    ? withCurrent.get()
                    : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletableFuture<Map<Bytes, Denial>> check(
      String user, List<KeyAccess> accesses, long startTs) {
    return withPolicy(
        (policy, isCurrent) -> {
          Optional<Privileges> restricted = policy.restrictionsOf(user);
          if (restricted.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
          }
          return check(restricted.get(), policy.owners(), accesses)
              .thenCompose(
                  rules -> {
                    if (rules.catalogWrites().isEmpty()) {
                      return CompletableFuture.completedFuture(rules.mustBeNew());
                    }
                    return before(startTs, restricted.get())
                        .thenCompose(
                            snapshot ->
                                new CatalogWrites(
                                        restricted.get(), policy.owners(), isCurrent, snapshot)
                                    .check(rules.catalogWrites()))
                        .thenApply(valid -> rules.mustBeNew());
                  });
        });
  }

  /** Checks the accesses, and again if a staging table among them has been published. */
  private CompletableFuture<KeyRules> check(
      Privileges user, TableOwners owners, List<KeyAccess> accesses) {
    KeyRules rules = new KeyRules(user, owners);
    accesses.forEach(rules::check);
    CompletableFuture<TableOwners> verified = CompletableFuture.completedFuture(owners);
    for (long id : rules.retiredReads()) {
      verified =
          verified.thenCompose(
              known ->
                  requireEarlierReader(user, owners.names().get(id), owners.retired().get(id))
                      .thenApply(permitted -> known));
    }
    for (TableOwners.Reservation staged : rules.staged()) {
      verified = verified.thenCompose(known -> policies.verified(known, staged));
    }
    return verified.thenCompose(
        known ->
            known.names().size() == owners.names().size()
                ? CompletableFuture.completedFuture(rules)
                : check(user, known, accesses));
  }

  /**
   * Requires that a user could read a table when it was dropped or replaced. A later grant on its
   * name is meant for its successor.
   */
  private CompletableFuture<Void> requireEarlierReader(
      Privileges user, TableName table, Timestamp retiredAt) {
    return client
        .get()
        .thenCompose(connected -> connected.tables().users().read(connected.snapshotAt(retiredAt)))
        .thenApply(
            accounts ->
                Optional.ofNullable(accounts.users().get(user.user()))
                    .map(account -> new Privileges(user.user(), account.grants()))
                    .filter(then -> then.has(Privileges.Scope.of(table), Privileges.SELECT))
                    .isPresent())
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof ArrowraftException rejected
                        && rejected.code() == ErrorCode.TIMESTAMP_TOO_OLD
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure))
        .thenAccept(
            couldRead -> {
              if (!couldRead) {
                throw user.lacks(
                    Privileges.Scope.CLUSTER,
                    Privileges.SELECT,
                    "to read a version of "
                        + table
                        + " that was dropped or replaced before the user had access");
              }
            });
  }

  /**
   * Returns the snapshot just before a transaction. If its start were in the future, a change could
   * follow the check without causing a write conflict.
   */
  private CompletableFuture<SnapshotReader> before(long startTs, Privileges user) {
    return client
        .get()
        .thenCompose(
            connected ->
                connected
                    .timestamp()
                    .thenApply(
                        now -> {
                          if (startTs <= 0 || startTs > now.value()) {
                            throw user.notAdministrator(
                                "to write the catalog other than in an optimistic transaction");
                          }
                          return connected.snapshotAt(new Timestamp(startTs - 1));
                        }));
  }

  @Override
  public CompletableFuture<Boolean> mayImportUnrecorded(String user, KeyRange range) {
    return withPolicy(
        (policy, isCurrent) -> {
          boolean trusted = policy.restrictionsOf(user).isEmpty();
          Optional<TableOwners.Reservation> staged = policy.owners().stagedAround(range);
          return trusted || staged.isEmpty()
              ? CompletableFuture.completedFuture(trusted)
              : policies
                  .verified(policy.owners(), staged.get())
                  .thenApply(current -> current.staged(staged.get().tableId()).isPresent());
        });
  }

  @Override
  public Optional<String> describeCatalogChange(KeyAccess write) {
    boolean audited =
        write.key().startsWith(MetaKeys.tables())
            || write.key().startsWith(MetaKeys.views())
            || write.key().startsWith(MetaKeys.namespaces())
            || write.key().startsWith(MetaKeys.users());
    if (!audited || !KeyRules.isWrite(write)) {
      return Optional.empty();
    }
    String record = write.key().toUtf8().substring(MetaKeys.all().length());
    return Optional.of((write.kind() == Kind.DELETE ? "delete " : "write ") + record);
  }

  @Override
  public CompletableFuture<OptionalLong> reserveTableId(
      String user, String namespace, String table) {
    return withPolicy(
        (policy, isCurrent) -> {
          Optional<Privileges> restricted = policy.restrictionsOf(user);
          if (restricted.isEmpty()) {
            return CompletableFuture.completedFuture(OptionalLong.empty());
          }
          TableName name = nameOf(namespace, table);
          restricted
              .get()
              .requireAny(
                  Privileges.Scope.of(name),
                  Privileges.CREATE,
                  Privileges.INSERT,
                  Privileges.DELETE,
                  Privileges.DROP);
          return client
              .get()
              .thenCompose(connected -> reserve(connected, user, name))
              .thenApply(OptionalLong::of);
        });
  }

  @Override
  public CompletableFuture<Boolean> runSchemaChange(String user, String namespace, String table) {
    return withPolicy(
        (policy, isCurrent) -> {
          Optional<Privileges> restricted = policy.restrictionsOf(user);
          if (restricted.isEmpty()) {
            return CompletableFuture.completedFuture(false);
          }
          TableName name = nameOf(namespace, table);
          restricted.get().requireWriterIn("");
          return client
              .get()
              .thenAccept(connected -> connected.tables().changes().ensureProgress(name))
              .thenApply(started -> true);
        });
  }

  private static TableName nameOf(String namespace, String table) {
    try {
      return new TableName(namespace, table);
    } catch (SchemaException invalid) {
      throw new Denial(invalid.getMessage());
    }
  }

  private static CompletableFuture<Long> reserve(
      AsyncClient connected, String user, TableName name) {
    return connected
        .transactions()
        .retrying(
            transaction ->
                MetaCounter.takeTableId(transaction)
                    .thenApply(
                        id -> {
                          transaction.put(
                              MetaKeys.tableIdReservations(),
                              new TableOwners.Reservation(id, name, user).encode());
                          return id;
                        }));
  }

  @Override
  public CompletableFuture<OptionalLong> outcome(Bytes primary, long startTs) {
    return client
        .get()
        .thenCompose(connected -> connected.transactions().resolver().outcome(primary, startTs));
  }

  @Override
  public CompletableFuture<OptionalLong> decide(Bytes primary, long startTs) {
    return client
        .get()
        .thenCompose(connected -> connected.transactions().resolver().decide(primary, startTs));
  }

  @Override
  public CompletableFuture<LockStatus> status(Bytes primary, long startTs, long callerTs) {
    return client
        .get()
        .thenCompose(
            connected -> connected.transactions().resolver().statusFor(primary, startTs, callerTs));
  }

  @Override
  public CompletableFuture<LockStatus> statusOfLock(Bytes key, long startTs, long callerTs) {
    return client
        .get()
        .thenCompose(
            connected -> connected.transactions().resolver().statusOfLock(key, startTs, callerTs));
  }

  @Override
  public CompletableFuture<Void> resolveLocks(Bytes start, Bytes end, long maxTs) {
    return client
        .get()
        .thenCompose(
            connected -> connected.transactions().resolveLocks(start, end, new Timestamp(maxTs)));
  }

  @Override
  public CompletableFuture<List<KeyRange>> hiddenRanges(String user) {
    return policies.current().thenApply(policy -> policy.hiddenFrom(user));
  }

  @Override
  public CompletableFuture<Predicate<Bytes>> visibleKeys(String user) {
    return withPolicy(
        (policy, isCurrent) -> {
          Optional<Privileges> restricted = policy.restrictionsOf(user);
          return CompletableFuture.completedFuture(
              key ->
                  restricted.isEmpty()
                      || KeyRules.isVisible(restricted.get(), policy.owners(), key));
        });
  }
}
