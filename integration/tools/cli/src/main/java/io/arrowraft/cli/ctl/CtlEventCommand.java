package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.page.PageRoute;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the JSON form of the dashboard's Events page. */
@Command(
    name = "event",
    mixinStandardHelpOptions = true,
    description =
        "List elections, store states, moves, schema changes and setting changes, newest first.")
final class CtlEventCommand implements Callable<Integer> {
  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description = "Show only one kind: election, store, move, ddl or setting.")
  private String kind = "";

  @Option(
      names = "--offset",
      paramLabel = "N",
      description = "Skip N events. At most 100 are shown.")
  private int offset;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    JsonNode view =
        pd.get(PageRoute.url("/events", "format", "json", "kind", kind, "offset", offset));
    return pd.print(
        view.at("/events/items"),
        events -> {
          TextTable table = new TextTable("TIME", "KIND", "EVENT");
          events.forEach(
              event ->
                  table.row(
                      Formats.time(event.path("millis").asLong()),
                      event.path("kind"),
                      event.path("text")));
          return table;
        });
  }
}
