package io.arrowraft.pd.state;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.etcd.StoredRecord;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pd.StateCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Converts between the replicated state and the copy of it that the stores keep, and defines where
 * the state holds its generation and timestamp ceiling (decision record 0045).
 */
public final class StateCopies {
  /** Generation {@code g} owns the ids from {@code g} times this value up to the next multiple. */
  private static final long IDS_PER_GENERATION = 1_000_000_000_000L;

  private static final String CEILING = "recovery/timestamp-ceiling";

  /** Prefix of the settings that record rewritten ranges. A timestamp follows it. */
  public static final String REWRITES = "rewritten-range/";

  /** Prefix of the settings with each member's log position, which the copy omits. */
  public static final String ACKNOWLEDGED = "recovery/acknowledged/";

  /** Prefix of the event log and the load samples, which the copy omits. */
  public static final String HISTORY = "history/";

  private StateCopies() {}

  /** Returns the number of times that the state has been rebuilt. */
  public static long generation(PdState state) {
    return state.meta().getNextId() / IDS_PER_GENERATION;
  }

  /** Returns the number of unreserved ids in the state's generation. */
  public static long idsLeft(PdState state) {
    return firstId(generation(state) + 1) - state.meta().getNextId();
  }

  /** Returns the lowest id of a generation, which is given to its first member. */
  public static long firstId(long generation) {
    return Math.multiplyExact(generation, IDS_PER_GENERATION);
  }

  /**
   * Returns the value, in milliseconds since the epoch, that the timestamp limit must not exceed.
   * Empty while the stores keep no recovery records.
   */
  public static OptionalLong ceiling(PdState state) {
    Optional<String> value = state.settings().value(CEILING);
    return value.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(value.get()));
  }

  /** Returns the command that sets the {@link #ceiling}. */
  public static PdCommand putCeiling(long millis) {
    return PdCommand.ChangeSettings.put(CEILING, Long.toString(millis));
  }

  /** Copies the state. */
  public static StateCopy of(PdState state, long version) {
    StateCopy.Builder copy =
        StateCopy.newBuilder()
            .setVersion(version)
            .setMeta(state.meta().toBuilder().clearNextId().clearTimestampLimit())
            .addAllMembers(state.members());
    // Data versions change with every heartbeat, and the stores would fetch a new copy each time.
    state.stores().forEach(store -> copy.addStores(store.toBuilder().clearDataVersion()));
    state
        .serviceSafePoints()
        .forEach(hold -> copy.addServiceSafePoints(StateRecords.message(hold)));
    state
        .settings()
        .all()
        .forEach(
            (name, value) -> {
              if (!name.equals(CEILING)
                  && !name.startsWith(ACKNOWLEDGED)
                  && !name.startsWith(HISTORY)) {
                copy.addSettingsBuilder().setName(name).setValue(value);
              }
            });
    return copy.build();
  }

  /**
   * Returns the records of the first state of a generation. It has no members.
   *
   * @param timestampLimit lower bound on the physical part of its timestamps, in milliseconds
   */
  public static List<StateWrite> restore(
      StateCopy copy,
      long generation,
      long timestampLimit,
      List<Region> regions,
      List<StoredRecord> etcd) {
    List<StateWrite> records = new ArrayList<>();
    records.add(
        StateRecords.put(
            copy.getMeta().toBuilder()
                .setNextId(firstId(generation) + 1)
                .setTimestampLimit(timestampLimit)
                .build()));
    records.add(StateRecords.put(CEILING, Long.toString(timestampLimit)));
    // The copy may lack the last rewrites, so all keys count as rewritten by the recovery.
    records.add(StateRecords.put(REWRITES + Timestamps.of(timestampLimit, 0), "-"));
    copy.getSettingsList()
        .forEach(setting -> records.add(StateRecords.put(setting.getName(), setting.getValue())));
    copy.getStoresList().forEach(store -> records.add(StateRecords.put(store)));
    copy.getServiceSafePointsList().forEach(hold -> records.add(StateRecords.put(hold)));
    regions.forEach(region -> records.add(StateRecords.put(region)));
    etcd.forEach(record -> records.add(StateRecords.of(record)));
    return records;
  }
}
