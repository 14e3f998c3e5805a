package io.arrowraft.cli.replicate;

import io.arrowraft.cli.progress.ProgressBars;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.replicate.ReplicationListener;
import io.arrowraft.sql.replicate.ReplicationOptions;
import io.arrowraft.sql.replicate.Replicator;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import me.tongfei.progressbar.ProgressBar;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that replicates a MySQL database until it is stopped. */
@Command(
    name = "replicate",
    mixinStandardHelpOptions = true,
    subcommands = {
      ReplicateStatusCommand.class,
      ReplicateVerifyCommand.class,
      ReplicatePromoteCommand.class
    },
    description = {
      "Copy a MySQL or MariaDB database, and then follow its binlog. Runs until it is stopped.",
      "If the command is run again, it continues, and the previous process stops."
    })
public final class ReplicateCommand implements Callable<Integer> {
  static final String SOURCE = "The database, as mysql://USER@HOST[:PORT]/DATABASE.";

  @Parameters(arity = "0..1", paramLabel = "SOURCE", description = SOURCE)
  private String url;

  @Option(
      names = "--check",
      description = "Only check the source's settings, privileges and tables.")
  private boolean checkOnly;

  @Option(
      names = "--copy-again",
      description = "Drop the replicated tables, and start from a new snapshot.")
  private boolean copyAgain;

  @Mixin private SourceOptions source;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (url == null) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing the source, such as mysql://root@localhost/shop, or a subcommand.");
    }
    // The stores throttle a large copy by design, and warnings would bury its progress bar.
    Configurator.setLevel("io.arrowraft.kv.region.SlowOperations", Level.ERROR);
    ReplicationOptions options = source.replication(url);
    Output output = new Output(spec.commandLine().getOut());
    try (SqlEngine engine = source.startEngine();
        Replicator replicator = new Replicator(engine, options, output)) {
      replicator.check();
      if (checkOnly) {
        output.note(options.source() + " can be replicated.");
      } else {
        output.note(
            "Replicating %s into %s. Press Ctrl+C to stop."
                .formatted(options.source(), options.namespace()));
        replicator.run(copyAgain);
      }
      return 0;
    }
  }

  private static final class Output implements ReplicationListener {
    private final PrintWriter out;
    private ProgressBar bar;

    Output(PrintWriter out) {
      this.out = out;
    }

    @Override
    public void note(String message) {
      out.println(message);
    }

    @Override
    public void copying(long rows, long expected) {
      if (bar == null) {
        bar = ProgressBars.of("copying rows", expected);
      }
      bar.maxHint(Math.max(rows, expected)).stepTo(rows);
    }

    @Override
    public void copyEnded() {
      if (bar != null) {
        bar.close();
        bar = null;
      }
    }
  }
}
