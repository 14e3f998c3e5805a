package io.arrowraft.cli.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicationState;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command that prints the state of all replications. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description =
        "Print the position and the lag of each replication, and the tables that are not live.")
final class ReplicateStatusCommand implements Callable<Integer> {
  @Mixin private PlacementEndpoints pd;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try (AsyncClient client = AsyncClient.connect(pd.clientOptions())) {
      SnapshotReader now = client.await(client.snapshot());
      List<String> namespaces = ReplicaCatalog.namespaces(client, now);
      if (namespaces.isEmpty()) {
        out.println("Nothing is replicated.");
      }
      namespaces.forEach(
          namespace ->
              print(
                  ReplicaCatalog.get(client, now, namespace),
                  now.timestamp().physicalMillis(),
                  out));
      return 0;
    }
  }

  private static void print(ReplicaCatalog catalog, long now, PrintWriter out) {
    ReplicationState state = catalog.state();
    out.printf("%s, from %s%n", catalog.namespace(), state.source());
    out.printf(
        "  State     %s%n",
        state.isAdvancing(now)
            ? "running"
            : "not advancing: the process has stopped, is retrying, or is applying a large change");
    out.printf(Locale.ROOT, "  Lag       %.1f s%n", state.lagMillis(now) / 1000.0);
    out.printf("  Position  %s%n", state.position().describe());
    out.printf(
        Locale.ROOT,
        "  Tables    %d of %d live%n",
        ReplicaTable.in(ReplicaTable.Phase.LIVE, catalog.tables()).size(),
        catalog.tables().size());
    catalog
        .tables()
        .forEach(
            (name, table) -> {
              if (table.phase() != ReplicaTable.Phase.LIVE) {
                out.printf("    %s: %s%n", name, table.describe());
              }
            });
  }
}
