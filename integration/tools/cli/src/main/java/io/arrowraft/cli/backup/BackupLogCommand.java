package io.arrowraft.cli.backup;

import io.arrowraft.backup.LogBackup;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.log.LogTakenOverException;
import io.arrowraft.backup.log.LogWindow;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.BackupStatus;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.client.PdException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that runs a log backup until it is stopped. */
@Command(
    name = "log",
    mixinStandardHelpOptions = true,
    description = {
      "Continuously back up all commits, for `restore --at`. Runs until it is stopped.",
      "Takes a backup first if the location has no recent one. If the command is run again, it"
          + " continues from the checkpoint, and the previous process stops."
    })
final class BackupLogCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(BackupLogCommand.class);

  @Parameters(paramLabel = "LOCATION", description = "Backup directory or s3://bucket/prefix.")
  private String location;

  @Option(
      names = "--status",
      description = "Print the restorable times and exit. Does not connect to a cluster.")
  private boolean status;

  @Option(
      names = "--interval",
      paramLabel = "TIME",
      defaultValue = "15s",
      converter = BackupCommand.TimeConverter.class,
      description = "Time between two checkpoints (default: ${DEFAULT-VALUE}).")
  private Duration interval;

  @Option(
      names = "--hold",
      paramLabel = "TIME",
      defaultValue = "1h",
      converter = BackupCommand.TimeConverter.class,
      description =
          "Hold back garbage collection at the checkpoint for this long if the log stops (default:"
              + " ${DEFAULT-VALUE}).")
  private Duration hold;

  @Mixin private BackupStorageOptions storageOptions;
  @Mixin private BackupConnectionOptions cluster;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (interval.isZero() || hold.compareTo(interval) <= 0) {
      throw new ParameterException(
          spec.commandLine(), "--interval must be at least 1s, and --hold must be longer.");
    }
    try (BackupOutput output = new BackupOutput(spec)) {
      if (status) {
        try (BackupStorage storage = storageOptions.openForReading(location)) {
          output.result(
              LogWindow.read(storage)
                  .orElseThrow(() -> new IOException(location + " has no log backup.")));
        }
        return 0;
      }
      try (AsyncClient client = cluster.connect();
          BackupStorage storage = storageOptions.openForWriting(location)) {
        LogBackup log = LogBackup.open(client, storage, hold, output);
        report(client, log);
        follow(log::advance, interval, output::result, output::note);
        return 0;
      }
    }
  }

  /** The step that {@link #follow} repeats. */
  interface Round {
    /** Returns the new checkpoint. */
    Timestamp advance() throws IOException;
  }

  /** Advances the log until it is taken over or its client has stopped. */
  static void follow(Round log, Duration interval, Consumer<String> results, Consumer<String> notes)
      throws IOException, InterruptedException {
    boolean healthy = false;
    while (true) {
      long next = System.nanoTime() + interval.toNanos();
      try {
        Timestamp checkpoint = log.advance();
        if (!healthy) {
          results.accept("The log has reached " + Timestamps.describe(checkpoint.value()));
        }
        healthy = true;
      } catch (LogTakenOverException replaced) {
        throw replaced;
      } catch (IOException
          | UncheckedIOException
          | BackupException
          | ArrowraftException
          | PdException failure) {
        if (failure instanceof OutcomeUnknownException && failure.getCause() instanceof Error) {
          // The client has stopped, so only a new process can continue.
          throw failure;
        }
        notes.accept("The log cannot advance and will retry: " + failure.getMessage());
        healthy = false;
      }
      Thread.sleep(Math.max(healthy ? 0 : 1000, (next - System.nanoTime()) / 1_000_000));
    }
  }

  /** Publishes the checkpoint until the client is closed. */
  private static void report(AsyncClient client, LogBackup log) {
    log.report()
        .whenComplete(
            (reported, failure) -> {
              if (failure != null) {
                LOG.debug("Failed to publish the checkpoint of the log backup", failure);
              }
              client
                  .transactions()
                  .later(BackupStatus.JOB_EXPIRY.dividedBy(3), () -> report(client, log));
            });
  }
}
