package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.dashboard.page.Formats;
import io.arrowraft.dashboard.page.PageRoute;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Prints the latencies of the dashboard's Topology page. */
@Command(
    name = "latency",
    mixinStandardHelpOptions = true,
    description =
        "Show the round-trip times from each store and from the placement driver's leader.")
final class CtlLatencyCommand implements Callable<Integer> {
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    ObjectNode view = (ObjectNode) pd.get(PageRoute.url("/topology", "format", "json"));
    return pd.print(view.retain("targets", "latencies"), CtlLatencyCommand::table);
  }

  private static TextTable table(JsonNode view) {
    TextTable table =
        new TextTable(
            Stream.concat(
                    Stream.of("FROM"),
                    view.path("targets").valueStream().map(CtlLatencyCommand::name))
                .toArray(String[]::new));
    for (JsonNode row : view.path("latencies")) {
      table.row(
          Stream.concat(
                  Stream.of(name(row.path("from"))),
                  row.path("micros").valueStream().map(CtlLatencyCommand::time))
              .toArray());
    }
    return table;
  }

  private static String name(JsonNode node) {
    String zone = node.path("zone").asText();
    return node.path("name").asText() + (zone.isEmpty() ? "" : " (" + zone + ")");
  }

  private static String time(JsonNode micros) {
    return micros.isNull()
        ? ""
        : micros.asLong() < 0 ? "unreachable" : Formats.millis(micros.asLong() / 1000.0);
  }
}
