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
      "Add a store to the cluster that `up` runs over a directory.",
      "To a cluster on several machines, add one with `store run --pd HOST:PORT` on the new"
          + " machine."
    })
final class StoreAdd implements Callable<Integer> {
  @Option(
      names = "--data",
      defaultValue = ClusterLayout.USUAL_DATA,
      paramLabel = "DIR",
      description = "The directory of the running `up` (default: ./${DEFAULT-VALUE}).")
  private Path data;

  @Option(
      names = "--labels",
      defaultValue = "",
      paramLabel = "KEY=VALUE,...",
      description = {
        "Where the store stands, such as zone=a,host=h1; engine=columnar keeps it for the learners",
        "of `ctl columnar set`."
      })
  private String labels;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    ServerSettings.LABELS.parse(labels);
    PrintWriter out = spec.commandLine().getOut();
    out.println(ControlSocket.ask(data, "add-store " + labels));
    out.flush();
    return 0;
  }
}
