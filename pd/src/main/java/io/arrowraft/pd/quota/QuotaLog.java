package io.arrowraft.pd.quota;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.keyspace.Keyspaces;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.ServiceSafePointRecord;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.rpc.limits.Limit;
import io.arrowraft.rpc.limits.LimitViolation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.ToLongBiFunction;

/** Proposes a command only if its result stays within all quotas. */
public final class QuotaLog implements StateLog {
  private static final ByteString BACKUP_PREFIX = ByteString.copyFromUtf8("backup-");

  /**
   * The effect of one command on one quota.
   *
   * @param used the usage in the applied state
   */
  private record Demand(Quota quota, long added, LongSupplier used) {}

  private final StateLog log;
  private final PdState state;
  private final EffectiveSettings settings;

  /** For each quota, the usage added by commands that have been proposed but not yet applied. */
  private final Map<Quota, Long> pending = new EnumMap<>(Quota.class);

  public QuotaLog(StateLog log, PdState state, EffectiveSettings settings) {
    this.log = log;
    this.state = state;
    this.settings = settings;
  }

  @Override
  public boolean leads() {
    return log.leads();
  }

  @Override
  public CompletableFuture<PdResult> propose(PdCommand command) {
    List<Demand> demands = demands(command).stream().filter(each -> each.added() > 0).toList();
    Optional<String> error =
        Limit.of(ItemsLimit.LABELS)
            .check("The store's set of labels", labelsAfter(command))
            .map(LimitViolation::message)
            .or(() -> demands.stream().flatMap(demand -> check(demand).stream()).findFirst());
    if (error.isPresent()) {
      return CompletableFuture.failedFuture(new IllegalArgumentException(error.get()));
    }
    CompletableFuture<PdResult> result = log.propose(command);
    if (demands.isEmpty()) {
      return result;
    }
    demands.forEach(each -> pending.merge(each.quota(), each.added(), Long::sum));
    return result.whenComplete(
        (applied, failure) ->
            demands.forEach(each -> pending.merge(each.quota(), -each.added(), Long::sum)));
  }

  private Optional<String> check(Demand demand) {
    long before = demand.used().getAsLong() + pending.getOrDefault(demand.quota(), 0L);
    return demand.quota().check(before + demand.added(), settings.config());
  }

  private List<Demand> demands(PdCommand command) {
    if (command instanceof PdCommand.UpdateServiceSafePoint c) {
      List<ServiceSafePointRecord> live =
          state.serviceSafePoints().stream()
              .filter(
                  hold ->
                      hold.expiresAt() > c.now()
                          && isOfBackup(hold.service()) == isOfBackup(c.service())
                          && !hold.service().equals(ServiceSafePointRecord.GC_WORKER))
              .toList();
      boolean creates =
          c.expiresAt() > c.now()
              && !c.service().equals(ServiceSafePointRecord.GC_WORKER)
              && live.stream().noneMatch(hold -> hold.service().equals(c.service()));
      long own = live.stream().filter(hold -> hold.owner().equals(c.owner())).count();
      return List.of(
          new Demand(Quota.SERVICE_SAFE_POINTS, creates ? 1 : 0, live::size),
          new Demand(Quota.SERVICE_SAFE_POINTS_PER_CLIENT, creates ? 1 : 0, () -> own));
    }
    if (command instanceof PdCommand.PutStore c && state.store(c.store().getId()).isEmpty()) {
      return List.of(new Demand(Quota.STORES, 1, () -> state.stores().size()));
    }
    if (command instanceof PdCommand.ChangeEtcd c && c.command().hasGrant()) {
      return List.of(new Demand(Quota.ETCD_LEASES, 1, () -> state.etcd().leases().size()));
    }
    if (command instanceof PdCommand.ChangeSettings c) {
      return List.of(
          demand(Quota.KEYSPACES, c, (name, value) -> Keyspaces.isKeyspace(name) ? 1 : 0),
          demand(
              Quota.PLACEMENT_RULES,
              c,
              (name, value) -> EffectiveSettings.isRuleOrGroup(name) ? 1 : 0),
          demand(Quota.METADATA_SIZE, c, QuotaLog::metadataBytes));
    }
    return List.of();
  }

  /** Backups have quotas of their own, because they often run on the host of another client. */
  private static boolean isOfBackup(ByteString service) {
    return service.startsWith(BACKUP_PREFIX);
  }

  /**
   * Returns the bytes that a settings record counts towards the metadata size quota. Only
   * keyspaces, rules, rule groups and scheduler settings count. Other records have a fixed size and
   * are limited by the store count.
   */
  private static long metadataBytes(String name, String value) {
    boolean counted =
        Keyspaces.isKeyspace(name)
            || EffectiveSettings.isRuleOrGroup(name)
            || EffectiveSettings.isScheduler(name);
    return counted ? (long) name.length() + value.length() : 0;
  }

  private Demand demand(
      Quota quota, PdCommand.ChangeSettings change, ToLongBiFunction<String, String> cost) {
    Map<String, String> stored = state.settings().all();
    Set<String> replaced = new HashSet<>(change.removed());
    replaced.addAll(change.put().keySet());
    long freed =
        replaced.stream()
            .filter(stored::containsKey)
            .mapToLong(name -> cost.applyAsLong(name, stored.get(name)))
            .sum();
    return new Demand(quota, total(change.put(), cost) - freed, () -> total(stored, cost));
  }

  private static long total(Map<String, String> records, ToLongBiFunction<String, String> cost) {
    return records.entrySet().stream()
        .mapToLong(each -> cost.applyAsLong(each.getKey(), each.getValue()))
        .sum();
  }

  /**
   * Returns the number of labels that the store would have after the command. Labels accumulate,
   * because a store that registers again keeps the existing labels that its request omits.
   */
  private long labelsAfter(PdCommand command) {
    List<StoreLabel> labels = new ArrayList<>();
    if (command instanceof PdCommand.PutStore c) {
      labels.addAll(c.store().getLabelsList());
      state.store(c.store().getId()).ifPresent(known -> labels.addAll(known.getLabelsList()));
    } else if (command instanceof PdCommand.ChangeStore c) {
      c.labels().ifPresent(labels::addAll);
    }
    return labels.stream().map(label -> label.getKey().toLowerCase(Locale.ROOT)).distinct().count();
  }
}
