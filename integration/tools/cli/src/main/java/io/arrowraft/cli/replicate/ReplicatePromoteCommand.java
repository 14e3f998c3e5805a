package io.arrowraft.cli.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.sql.replicate.Promotion;
import io.arrowraft.sql.replicate.ReplicationOptions;
import io.arrowraft.sql.replicate.source.ReplicationException;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that ends a replication. */
@Command(
    name = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "End the replication, and make its tables writable.",
      "Stop the source's writers first. The command waits up to a minute for the replica to catch up."
    })
final class ReplicatePromoteCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Parameters(paramLabel = "SOURCE", description = ReplicateCommand.SOURCE)
  private String url;

  @Option(
      names = "--force",
      description = "Promote the live tables as they are, without contacting the source.")
  private boolean force;

  @Option(
      names = "--accept-omissions",
      description =
          "Promote even if tables, keys, defaults, expressions or checks of the source are missing.")
  private boolean acceptOmissions;

  @Mixin private SourceOptions source;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    ReplicationOptions options = source.replication(url);
    try (AsyncClient client = source.connect()) {
      if (!force) {
        List<String> omissions = Promotion.awaitCurrent(client, options, TIMEOUT).omissions();
        if (!omissions.isEmpty() && !acceptOmissions) {
          throw new ReplicationException(
              "Nothing was promoted, because the replica lacks parts of the source:%n  %s%nChange them in the source, or use --accept-omissions.",
              String.join("\n  ", omissions));
        }
      }
      ReplicaCatalog last = Promotion.promote(client, options);
      last.omissions().forEach(spec.commandLine().getOut()::println);
      spec.commandLine()
          .getOut()
          .printf(
              Locale.ROOT,
              "%d tables in %s are writable. They have the source's transactions up to %s.%n",
              ReplicaTable.in(ReplicaTable.Phase.LIVE, last.tables()).size(),
              options.namespace(),
              last.state().position().describe());
      return 0;
    }
  }
}
