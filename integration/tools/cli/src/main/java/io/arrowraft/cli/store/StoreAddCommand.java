package io.arrowraft.cli.store;

import io.arrowraft.cli.process.ClusterLayout;
import io.arrowraft.cli.process.ControlSocket;
import io.arrowraft.server.settings.ServerSettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Adds a store to a cluster that {@code up} is running. */
@Command(
    name = "add",
    mixinStandardHelpOptions = true,
    description = {
      "Add a store to a local cluster that was started with `arrowraft up`.",
      "To add a store to a cluster that spans several machines, run `arrowraft store run --pd"
          + " HOST:PORT` on the new machine instead."
    })
final class StoreAddCommand implements Callable<Integer> {
  @Option(
      names = "--data",
      defaultValue = ClusterLayout.DEFAULT_DATA_DIR,
      paramLabel = "DIR",
      description = "Data directory of the running `up` command (default: ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(
      names = "--labels",
      defaultValue = "",
      paramLabel = "KEY=VALUE,...",
      description = {
        "Location labels of the store, such as zone=a,host=h1. The label engine=columnar reserves"
            + " the store for columnar learners",
        "(see `ctl columnar set`)."
      })
  private String labels;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    ServerSettings.LABELS.parse(labels);
    PrintWriter out = spec.commandLine().getOut();
    out.println(ControlSocket.send(data, "add-store " + labels));
    out.flush();
    return 0;
  }
}
