package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaChanges;
import io.arrowraft.catalog.reclaim.DeleteRangeProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows dropped tables and indexes whose space has not yet been reclaimed. */
@Command(
    name = "dropped",
    mixinStandardHelpOptions = true,
    description = {
      "List dropped tables and indexes whose disk space has not been reclaimed yet.",
      "The space is reclaimed by any client that uses tables, once the GC safe point has passed the"
          + " time of the drop.",
      "Keys are shown in hexadecimal."
    })
final class CtlDroppedCommand implements Callable<Integer> {
  private static final Duration RECLAIM_TIMEOUT = Duration.ofHours(1);

  @Option(
      names = "--reclaim",
      description =
          "Reclaim the space of everything that was dropped before the GC safe point, then list"
              + " what remains.")
  private boolean reclaim;

  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    try (AsyncClient client = AsyncClient.connect(pd.client())) {
      SchemaChanges changes = client.tables().changes();
      if (reclaim) {
        client.await(changes.reclaim(), RECLAIM_TIMEOUT);
      }
      return pd.print(json(client.await(changes.reclaims())), CtlDroppedCommand::table);
    }
  }

  private static JsonNode json(List<DeleteRangeProgress> all) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    for (DeleteRangeProgress each : all) {
      ObjectNode node =
          list.addObject()
              .put("id", each.id())
              .put("start_key", each.keys().start().toString())
              .put("end_key", each.keys().end().toString());
      each.waitsFor()
          .ifPresent(
              timestamp ->
                  node.put("waits_for", timestamp.value())
                      .put(
                          "waits_for_time",
                          Instant.ofEpochMilli(timestamp.physicalMillis()).toString()));
      each.next().ifPresent(key -> node.put("next_key", key.toString()));
    }
    return list;
  }

  private static TextTable table(JsonNode all) {
    TextTable table = new TextTable("ID", "START", "END", "WAITS FOR", "TIME", "NEXT");
    for (JsonNode each : all) {
      table.row(
          each.path("id"),
          each.path("start_key"),
          each.path("end_key"),
          each.path("waits_for"),
          each.path("waits_for_time"),
          each.path("next_key"));
    }
    return table;
  }
}
