package io.arrowraft.dashboard.events;

import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.page.Paged;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.pd.history.History;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Builds the view of the Events page. */
public final class EventsPage {
  private static final List<History.Kind> KINDS =
      Stream.of(History.Kind.values()).filter(kind -> kind != History.Kind.LOAD).toList();

  /**
   * The events, newest first.
   *
   * @param kind the selected kind, or empty for all
   */
  public record EventsView(String kind, List<String> kinds, Paged<EventRow> events) {}

  /** One event. */
  public record EventRow(long millis, String kind, String text) {}

  private EventsPage() {}

  public static PageRoute page(DashboardSources sources) {
    return PageRoute.of("/events", "Events", "events.jte", request -> load(sources, request));
  }

  private static CompletableFuture<EventsView> load(DashboardSources sources, PageRequest request) {
    String selected = request.parameter("kind");
    List<String> labels = KINDS.stream().map(History.Kind::label).toList();
    if (!selected.isEmpty() && !labels.contains(selected)) {
      throw new IllegalArgumentException(
          "The kind must be one of %s, but is '%s'."
              .formatted(String.join(", ", labels), selected));
    }
    List<History.Entry> events = new ArrayList<>();
    return Async.forEach(
            KINDS.stream()
                .filter(kind -> selected.isEmpty() || kind.label().equals(selected))
                .toList(),
            kind -> sources.records(records -> records.history(kind)).thenAccept(events::addAll))
        .thenApply(
            read -> {
              events.sort(Comparator.comparingLong(History.Entry::millis));
              Collections.reverse(events);
              return new EventsView(
                  selected,
                  labels,
                  Paged.of(
                      events,
                      request,
                      event -> new EventRow(event.millis(), event.kind().label(), event.text())));
            });
  }
}
