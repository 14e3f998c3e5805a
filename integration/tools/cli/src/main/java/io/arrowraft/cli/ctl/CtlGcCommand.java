package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * Shows the progress of garbage collection. The GC life time is a setting; see {@code ctl config}.
 */
@Command(
    name = "gc",
    mixinStandardHelpOptions = true,
    description = {
      "Show the state of garbage collection (GC): the safe point, service safe points and lagging"
          + " regions.",
      "To configure GC, use `ctl config set` with gc-life-time, gc-run-interval or gc-enable.",
      "The safe point never moves backwards, because stores may already have removed older"
          + " versions."
    },
    subcommands = {CtlGcCommand.Release.class, CtlGcCommand.Overtake.class})
final class CtlGcCommand implements Callable<Integer> {
  @Mixin private CtlRequests pd;

  @Override
  public Integer call() {
    return pd.print(
        "/gc/safepoint", "The placement driver returned no GC safe point.", CtlGcCommand::table);
  }

  @Command(
      name = "release",
      mixinStandardHelpOptions = true,
      description =
          "Remove a service safe point, so that it no longer holds back garbage collection.")
  static final class Release implements Callable<Integer> {
    @Parameters(paramLabel = "SERVICE", description = "ID of the service, as shown by `ctl gc`.")
    private String service;

    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/gc/safepoint/" + CtlRequests.urlEncode(service), null);
    }
  }

  @Command(
      name = "overtake",
      mixinStandardHelpOptions = true,
      description = {
        "Advance the timestamp oracle past a GC safe point that is in the future, so that"
            + " transactions work again.",
        "Timestamps then advance at half speed until the wall clock has caught up."
      })
  static final class Overtake implements Callable<Integer> {
    @Mixin private CtlRequests pd;

    @Override
    public Integer call() {
      JsonNode gc = pd.get("/gc/safepoint");
      if (gc.path("gc_safe_point_ahead_seconds").asLong() == 0) {
        throw new IllegalStateException(
            "The GC safe point is not in the future, so timestamps do not need to be advanced.");
      }
      return pd.change(
          "POST",
          "/admin/reset-ts",
          JsonNodeFactory.instance
              .objectNode()
              .put("tso", gc.path("gc_safe_point").asText())
              .put("force-use-larger", true)
              .toString());
    }
  }

  private static TextTable table(JsonNode gc) {
    TextTable table = new TextTable("WHAT", "TIMESTAMP", "TIME", "NOTE");
    boolean enabled = gc.path("enabled").asBoolean();
    row(table, "target", gc.path("gc_target"), enabled ? "" : "GC is disabled");
    long ahead = gc.path("gc_safe_point_ahead_seconds").asLong();
    row(
        table,
        "safe point",
        gc.path("gc_safe_point"),
        ahead == 0
            ? "older reads are rejected"
            : "AHEAD by "
                + Durations.format(Duration.ofSeconds(ahead))
                + ": all transactions fail; run `ctl gc overtake`");
    row(
        table,
        "collectable",
        gc.path("gc_collectable"),
        "old versions are removed up to this timestamp");
    table.row(
        "life time",
        "",
        "",
        gc.path("life_time").asText() + ", every " + gc.path("run_interval").asText());
    for (JsonNode service : gc.path("service_gc_safe_points")) {
      row(
          table,
          "service " + service.path("service_id").asText(),
          service.path("safe_point"),
          service.has("ttl_seconds")
              ? "expires in " + service.path("ttl_seconds").asLong() + "s"
              : "never expires");
    }
    for (JsonNode lag : gc.path("lagging")) {
      row(
          table,
          "region " + lag.path("region_id").asText("unknown") + " lags",
          lag.path("resolved"),
          "leader on store " + lag.path("leader_store").asText("unknown"));
    }
    return table;
  }

  private static void row(TextTable table, String what, JsonNode timestamp, String note) {
    long value = timestamp.asLong();
    table.row(
        what,
        value,
        value <= 0 ? "" : Instant.ofEpochMilli(Timestamps.physicalMillis(value)).toString(),
        note);
  }
}
