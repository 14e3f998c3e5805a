package io.arrowraft.pd.history;

import io.arrowraft.pd.history.History.Kind;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.settings.EffectiveSettings;
import io.arrowraft.pd.settings.ScheduleConfig;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateLog;
import io.arrowraft.pd.store.StoreStatus;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Turns what the leader observes into events. Events contain no keys. */
public final class EventRecorder {
  /** Equal moves within this time form one event. */
  private static final Duration MOVE_WINDOW = Duration.ofSeconds(5);

  /** Maximum number of distinct moves in a window. Further moves are only counted. */
  private static final int MOVES_MAX = 16;

  private record Moves(long firstMillis, long firstRegion, int count) {}

  private final History history;
  private final TimeSource time;
  private final StoreStateLogger stores = new StoreStateLogger();
  private final Map<String, Moves> moves = new LinkedHashMap<>();
  private long windowStartNanos;

  public EventRecorder(PdState state, StateLog log, TimeSource time) {
    this.history = new History(state, log, time);
    this.time = time;
  }

  public History history() {
    return history;
  }

  /** Starts a term as leader. */
  public void elected(String member, String zone) {
    history.reset();
    stores.reset();
    moves.clear();
    history.add(
        Kind.ELECTION,
        "Member %s%s became the leader of the placement driver."
            .formatted(member, zone.isEmpty() ? "" : " in zone " + zone));
  }

  /** Records the changes of the stores' states, and replicates the events that are due. */
  public void round(List<StoreStatus> all, ScheduleConfig config) {
    for (StoreStateLogger.Change change : stores.update(all, config)) {
      if (!change.before().isEmpty()) {
        history.add(
            Kind.STORE,
            "Store %d changed from %s to %s."
                .formatted(change.store(), change.before(), change.now()));
      }
    }
    if (time.nanos() - windowStartNanos >= MOVE_WINDOW.toNanos()) {
      moves.forEach(
          (text, each) ->
              history.add(
                  new History.Entry(
                      Kind.MOVE,
                      each.firstMillis(),
                      "Region %d%s: %s."
                          .formatted(
                              each.firstRegion(),
                              each.count() == 1 ? "" : " and " + (each.count() - 1) + " more",
                              text))));
      moves.clear();
    }
    history.flush();
  }

  /**
   * Records how the leader and the replicas of a region differ between two heartbeats.
   *
   * @param operator returns the description of the region's running operator
   */
  public void compare(RegionInfo before, RegionInfo after, Supplier<Optional<String>> operator) {
    if (before.leaderStore() != 0 && before.leaderStore() != after.leaderStore()) {
      moved(
          after,
          "leader moved from store %d to store %d (%s)"
              .formatted(
                  before.leaderStore(),
                  after.leaderStore(),
                  operator.get().orElse("election or handover")));
    }
    if (before.epoch().getConfVer() != after.epoch().getConfVer()) {
      String reason = operator.get().map(name -> " (" + name + ")").orElse("");
      storesOnlyIn(after, before)
          .forEach(store -> moved(after, "replica added on store " + store + reason));
      storesOnlyIn(before, after)
          .forEach(store -> moved(after, "replica removed from store " + store + reason));
    }
  }

  private static List<Long> storesOnlyIn(RegionInfo region, RegionInfo other) {
    return region.peers().stream()
        .map(Peer::getStoreId)
        .filter(store -> other.peerOn(store).isEmpty())
        .toList();
  }

  private void moved(RegionInfo region, String text) {
    if (moves.isEmpty()) {
      windowStartNanos = time.nanos();
    }
    moves.merge(
        moves.size() < MOVES_MAX || moves.containsKey(text) ? text : "other moves",
        new Moves(time.wallMillis(), region.id(), 1),
        (known, one) -> new Moves(known.firstMillis(), known.firstRegion(), known.count() + 1));
  }

  /** Returns a log that records the administrative commands that {@code log} applies. */
  public StateLog observing(StateLog log) {
    return new StateLog() {
      @Override
      public boolean leads() {
        return log.leads();
      }

      @Override
      public CompletableFuture<PdResult> propose(PdCommand command) {
        return log.propose(command)
            .thenApply(
                result -> {
                  if (result instanceof PdResult.Done) {
                    applied(command);
                  }
                  return result;
                });
      }
    };
  }

  private void applied(PdCommand command) {
    if (command instanceof PdCommand.ChangeSettings change) {
      EffectiveSettings.describe(change).forEach(text -> history.add(Kind.SETTING, text));
    } else if (command instanceof PdCommand.RankMember rank) {
      history.add(
          Kind.SETTING,
          "Set the leader priority of member %s to %d."
              .formatted(Long.toUnsignedString(rank.id()), rank.priority()));
    } else if (command instanceof PdCommand.ChangeStore store && store.labels().isPresent()) {
      history.add(
          Kind.SETTING,
          "Set the labels of store %d to %s."
              .formatted(
                  store.id(),
                  store.labels().get().stream()
                      .map(label -> label.getKey() + "=" + label.getValue())
                      .collect(Collectors.joining(","))));
    } else if (command instanceof PdCommand.PutStore put) {
      history.add(
          Kind.STORE,
          "Store %d started at %s.".formatted(put.store().getId(), put.store().getAddress()));
    }
  }
}
