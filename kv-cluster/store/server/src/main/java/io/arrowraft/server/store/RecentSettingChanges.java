package io.arrowraft.server.store;

import io.arrowraft.config.SettingChange;
import io.arrowraft.proto.store.SettingEvent;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The latest online changes of a store's settings. The placement driver's leader polls them for its
 * event log, so they are kept long enough to outlast an election. Thread-safe.
 */
public final class RecentSettingChanges {
  private static final int EVENTS_MAX = 32;
  private static final Duration RETENTION = Duration.ofMinutes(10);

  private final TimeSource time;
  private final Deque<SettingEvent> events = new ArrayDeque<>();

  RecentSettingChanges(TimeSource time) {
    this.time = time;
  }

  public synchronized void add(SettingChange change) {
    change.reset().forEach(key -> add("Reset " + key));
    change.set().forEach((key, value) -> add("Set " + key + " to " + value));
  }

  private void add(String text) {
    if (events.size() == EVENTS_MAX) {
      events.removeFirst();
    }
    events.add(SettingEvent.newBuilder().setMillis(time.wallMillis()).setText(text).build());
  }

  /** Returns the changes, oldest first. */
  public synchronized List<SettingEvent> list() {
    events.removeIf(event -> event.getMillis() < time.wallMillis() - RETENTION.toMillis());
    return List.copyOf(events);
  }
}
