package io.arrowraft.pd.tso;

import io.arrowraft.keys.WallClock;
import io.arrowraft.keys.WallClock.Lead;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The durable record of the periods in which timestamps are ahead of the clock. It is one setting,
 * such as {@code 1000-9000,50000-58000}, so it survives a rebuild.
 */
final class ClockLeads {
  private static final String SETTING = "clock-leads";

  private final PdState state;
  private final StateLog log;
  private final long marginMillis;

  /** The stored periods, and those that this leader has observed. */
  private WallClock known = WallClock.EXACT;

  ClockLeads(PdState state, StateLog log, TimestampWindow window) {
    this.state = state;
    this.log = log;
    this.marginMillis = 2 * window.tick().toMillis();
  }

  /** Adds the periods that earlier leaders have stored. */
  void load() {
    known = known.with(stored());
  }

  WallClock clock() {
    return known;
  }

  /** Notes that the clock needs at most {@code catchUpMillis} to reach the timestamps. */
  void observe(long nowMillis, long catchUpMillis) {
    long end = nowMillis + catchUpMillis;
    if (catchUpMillis > 0
        && known.leadAt(nowMillis).filter(lead -> lead.toMillis() >= end).isEmpty()) {
      known = known.with(List.of(new Lead(nowMillis, end + marginMillis)));
    }
  }

  /** Stores the known periods, unless they are already stored. */
  CompletableFuture<?> save() {
    if (known.leads().equals(stored())) {
      return CompletableFuture.completedFuture(null);
    }
    String value =
        known.leads().stream()
            .map(lead -> lead.fromMillis() + "-" + lead.toMillis())
            .collect(Collectors.joining(","));
    return log.propose(PdCommand.ChangeSettings.put(SETTING, value));
  }

  private List<Lead> stored() {
    return state.settings().value(SETTING).stream()
        .flatMap(value -> Stream.of(value.split(",", -1)))
        .map(period -> period.split("-", -1))
        .map(ends -> new Lead(Long.parseLong(ends[0]), Long.parseLong(ends[1])))
        .toList();
  }
}
