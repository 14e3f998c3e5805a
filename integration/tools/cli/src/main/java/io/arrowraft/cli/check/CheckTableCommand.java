package io.arrowraft.cli.check;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.check.IndexCheck;
import io.arrowraft.catalog.check.IndexFinding;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.runtime.Priority;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import me.tongfei.progressbar.ProgressBar;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Verifies a table's indexes and foreign keys against its rows, and optionally repairs the indexes.
 */
@Command(
    name = "table",
    mixinStandardHelpOptions = true,
    description =
        "Verify a table's indexes and foreign keys at one snapshot. Exits with 0 if they are"
            + " consistent or were repaired, with 3 if problems remain, and with 1 if the check"
            + " failed.")
final class CheckTableCommand implements Callable<Integer> {
  private static final int INCONSISTENT = 3;
  private static final Duration SAFE_POINT_TTL = Duration.ofMinutes(1);
  private static final Duration DURATION_MAX = Duration.ofDays(7);

  @Parameters(paramLabel = "NAME", description = "The table, as NAMESPACE.TABLE.")
  private String table;

  @Option(
      names = "--rebuild",
      description =
          "Add, correct and delete index entries until they match the rows. The table remains"
              + " readable and writable. Rows are never changed.")
  private boolean rebuild;

  @Option(
      names = "--limit",
      defaultValue = "100",
      paramLabel = "N",
      description = "Maximum number of problems to print (default: ${DEFAULT-VALUE}).")
  private long limit;

  @Mixin private PlacementEndpoints pd;
  @Spec private CommandSpec spec;

  private final Map<IndexFinding.Kind, Long> found = new EnumMap<>(IndexFinding.Kind.class);
  private long remaining;
  private long orphans;

  @Override
  public Integer call() {
    TableName name = TableName.parse(table);
    PrintWriter out = spec.commandLine().getOut();
    try (AsyncClient client = AsyncClient.connect(pd.clientOptions().withPriority(Priority.LOW))) {
      SnapshotReader snapshot = client.await(client.snapshot());
      ServiceSafePoint hold =
          client.serviceSafePoint(
              "check-table-" + snapshot.timestamp().value(), snapshot.timestamp());
      try (hold) {
        client.await(hold.keepAlive(SAFE_POINT_TTL, DURATION_MAX));
        check(client, snapshot, client.await(client.tables().schema(snapshot, name)), out);
      }
    }
    out.println(verdict());
    if (orphans > 0) {
      out.printf("Found %d orphans. Insert their parents, or update or delete them.%n", orphans);
    }
    out.flush();
    return remaining + orphans == 0 ? 0 : INCONSISTENT;
  }

  private void check(
      AsyncClient client, SnapshotReader snapshot, TableSchema schema, PrintWriter out) {
    IndexCheck check = new IndexCheck(client, snapshot, schema);
    try (ProgressBar bar = ProgressBars.of("Checking", -1)) {
      long rows = check.checkRows(listener(client, schema, bar, out));
      out.printf("Table %s: %d rows%n", schema.tableName(), rows);
      for (IndexSchema index : schema.indexes()) {
        if (!index.state().reads()) {
          out.printf("Index %s: skipped, because it is being added or dropped%n", index.name());
        }
      }
      for (IndexSchema index : check.indexes()) {
        // The number of entries should equal the number of rows.
        bar.reset().maxHint(rows).setExtraMessage("index " + index.name());
        long entries = check.checkEntries(index, listener(client, schema, bar, out));
        out.printf("Index %s: %d entries%n", index.name(), entries);
      }
      ForeignKeyCheck references = new ForeignKeyCheck(client, snapshot, schema);
      for (TableConstraint.ForeignKey key : references.keys()) {
        bar.reset().setExtraMessage("foreign key " + key.name());
        long count =
            references.check(
                key,
                orphan -> {
                  if (remaining + orphans++ < limit) {
                    out.println(orphan);
                  }
                });
        out.printf("Foreign key %s: %d references%n", key.name(), count);
      }
    }
  }

  private IndexCheck.Listener listener(
      AsyncClient client, TableSchema schema, ProgressBar bar, PrintWriter out) {
    IndexRepair repair = new IndexRepair(client, schema);
    return (keys, findings) -> {
      findings.forEach(finding -> found.merge(finding.kind(), 1L, Long::sum));
      for (IndexFinding finding : rebuild ? repair.repair(findings) : findings) {
        if (remaining++ < limit) {
          out.println(finding.describe(schema.asWritten()));
        }
      }
      out.flush();
      bar.stepBy(keys);
    };
  }

  private String verdict() {
    if (found.isEmpty()) {
      return "The indexes match the rows.";
    }
    String counts =
        found.entrySet().stream()
            .map(each -> each.getValue() + " " + each.getKey().label())
            .collect(Collectors.joining(", ", "Found ", ". "));
    if (!rebuild) {
      return counts + "To repair the indexes, run the command with --rebuild.";
    }
    return counts
        + (remaining == 0
            ? "All were repaired."
            : "Not repaired: %d. Update or delete these rows, and run the command with --rebuild again."
                .formatted(remaining));
  }
}
