package io.arrowraft.cli.replicate;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.replicate.ReplicationOptions;
import io.arrowraft.sql.replicate.Verification;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that compares a replica with its source. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description =
        "Compare the checksums of all rows with the source, while writes continue. Exits with 1 unless all tables are equal.")
final class ReplicateVerifyCommand implements Callable<Integer> {
  @Parameters(paramLabel = "SOURCE", description = ReplicateCommand.SOURCE)
  private String url;

  @Mixin private SourceOptions source;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    PrintWriter out = spec.commandLine().getOut();
    ReplicationOptions options = source.replication(url);
    List<Verification.Compared> tables;
    try (SqlEngine engine = source.startEngine()) {
      tables =
          ProgressBars.during("comparing", () -> Verification.run(engine, options, out::println));
    }
    for (Verification.Compared table : tables) {
      if (table.source() == null) {
        out.printf("%s: not compared: %s%n", table.table(), table.problem());
      } else if (table.isEqual()) {
        out.printf(Locale.ROOT, "%s: equal, %,d rows%n", table.table(), table.source().rows());
      } else {
        out.printf(
            Locale.ROOT,
            "%s: DIFFERENT, %,d rows in the source and %,d in the replica. To repair it, run `arrowraft replicate` with --copy-again.%n",
            table.table(),
            table.source().rows(),
            table.replica().rows());
      }
    }
    return tables.stream().allMatch(Verification.Compared::isEqual) ? 0 : 1;
  }
}
