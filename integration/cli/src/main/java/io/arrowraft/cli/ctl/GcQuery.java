package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.arrowraft.keys.Timestamps;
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
      "Show how far garbage collection is, which services hold it back, and which regions lag.",
      "Change it by ctl config set gc-life-time 1h, gc-run-interval or gc-enable.",
      "A safe point never goes back, since stores may have removed what is below it."
    },
    subcommands = {GcQuery.Release.class, GcQuery.Overtake.class})
final class GcQuery implements Callable<Integer> {
  @Mixin private PdQuestions pd;

  @Override
  public Integer call() {
    return pd.print("/gc/safepoint", "no safe point", GcQuery::table);
  }

  @Command(
      name = "release",
      mixinStandardHelpOptions = true,
      description = "End a service's claim, so that it holds nothing back any more.")
  static final class Release implements Callable<Integer> {
    @Parameters(paramLabel = "SERVICE", description = "As ctl gc shows it.")
    private String service;

    @Mixin private PdQuestions pd;

    @Override
    public Integer call() {
      return pd.change("DELETE", "/gc/safepoint/" + PdQuestions.encoded(service), null);
    }
  }

  @Command(
      name = "overtake",
      mixinStandardHelpOptions = true,
      description = {
        "Let time begin after a safe point that lies in the future, so that transactions work"
            + " again.",
        "Timestamps then go at half the clock's pace until it has caught up."
      })
  static final class Overtake implements Callable<Integer> {
    @Mixin private PdQuestions pd;

    @Override
    public Integer call() {
      JsonNode gc = pd.ask("/gc/safepoint");
      if (gc.path("gc_safe_point_ahead_seconds").asLong() == 0) {
        throw new IllegalStateException("the safe point is not ahead of time: there is no need");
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

  private static Table table(JsonNode gc) {
    Table table = new Table("WHAT", "TIMESTAMP", "TIME", "NOTE");
    boolean enabled = gc.path("enabled").asBoolean();
    row(table, "target", gc.path("gc_target"), enabled ? "" : "switched off");
    long ahead = gc.path("gc_safe_point_ahead_seconds").asLong();
    row(
        table,
        "safe point",
        gc.path("gc_safe_point"),
        ahead == 0
            ? "reads below are refused"
            : "AHEAD by " + Duration.ofSeconds(ahead) + ": no transaction works; ctl gc overtake");
    row(table, "collectable", gc.path("gc_collectable"), "versions are removed up to here");
    table.row(
        "life time",
        "",
        "",
        gc.path("life_time").asText() + ", every " + gc.path("run_interval").asText());
    for (JsonNode service : gc.path("service_gc_safe_points")) {
      row(
          table,
          "claim of " + service.path("service_id").asText(),
          service.path("safe_point"),
          service.has("ttl_seconds")
              ? "for " + service.path("ttl_seconds").asLong() + "s more"
              : "for ever");
    }
    for (JsonNode lag : gc.path("lagging")) {
      row(
          table,
          "region " + lag.path("region_id").asText("unknown") + " lags",
          lag.path("resolved"),
          "led on store " + lag.path("leader_store").asText("unknown"));
    }
    return table;
  }

  private static void row(Table table, String what, JsonNode timestamp, String note) {
    long value = timestamp.asLong();
    table.row(
        what,
        value,
        value <= 0 ? "" : Instant.ofEpochMilli(Timestamps.physicalMillis(value)).toString(),
        note);
  }
}
