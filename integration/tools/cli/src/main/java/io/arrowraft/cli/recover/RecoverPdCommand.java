package io.arrowraft.cli.recover;

import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.pd.main.PdDirectories;
import io.arrowraft.pd.rebuild.ClusterSurvey;
import io.arrowraft.pd.rebuild.RebuildPlan;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.threads.Blocking;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Rebuilds the placement driver from the stores, and optionally from a surviving member. */
@Command(
    name = "pd",
    mixinStandardHelpOptions = true,
    description =
        "Rebuild a placement driver that has permanently lost its majority. Queries the running"
            + " stores, makes them reject the old placement driver, and writes the data directory"
            + " of a new one with a single member.")
final class RecoverPdCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the new member. It must be empty or absent.")
  private Path data;

  @Option(
      names = "--name",
      defaultValue = "pd-1",
      paramLabel = "NAME",
      description = "Name of the new member (default: ${DEFAULT-VALUE}).")
  private String name;

  @Option(
      names = "--stores",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Addresses of running stores. One is enough: the others are found through it, unless"
              + " their addresses have changed.")
  private List<String> stores = new ArrayList<>();

  @Option(
      names = "--from-member",
      paramLabel = "DIR",
      description =
          "Data directory of a stopped surviving member. It is not changed. Preserves the etcd keys"
              + " and makes --stores optional.")
  private Path survivor;

  @Option(
      names = "--missing",
      split = ",",
      paramLabel = "ID",
      description = "IDs of stores that cannot be started. By default, every store must respond.")
  private Set<Long> missing = new TreeSet<>();

  @Option(
      names = "--timestamps-after",
      paramLabel = "TIMESTAMP",
      description = "With --missing: a timestamp that all new timestamps must exceed.")
  private long timestampsAfter;

  @Option(names = "--dry-run", description = "Print the plan and change nothing.")
  private boolean dryRun;

  @Mixin private ClientTlsOptions tls;
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (stores.isEmpty() && survivor == null) {
      throw new ParameterException(spec.commandLine(), "Pass --stores or --from-member.");
    }
    if (name.isBlank()) {
      throw new ParameterException(spec.commandLine(), "--name must not be blank.");
    }
    PdDirectories.requireUnused(data);
    Optional<PdState> state = Optional.ofNullable(survivor).map(PdDirectories::read);
    PrintWriter out = spec.commandLine().getOut();
    try (GrpcRpcClient rpc = new GrpcRpcClient("recover", tls.transport())) {
      ClusterSurvey survey = await(ClusterSurvey.take(rpc, stores, state));
      RebuildPlan plan = RebuildPlan.of(survey, missing, timestampsAfter, Instant.now());
      print(plan, out);
      if (dryRun) {
        out.println("This was a dry run. Nothing has been changed.");
      } else {
        PdDirectories.create(
            data, survey.clusterId(), plan.memberId(), name, () -> await(plan.fence(rpc)));
        out.printf(
            "The stores now reject the old placement driver. Start the new one with `arrowraft pd"
                + " --name %s --data %s` and the address of an old member.%n",
            name, data);
      }
    }
    out.flush();
    return 0;
  }

  private static void print(RebuildPlan plan, PrintWriter out) {
    ClusterSurvey survey = plan.survey();
    out.printf("Cluster:           %d%n", survey.clusterId());
    out.printf("Stores:            %s%n", survey.stores().keySet());
    out.printf("Regions:           %d%n", plan.regions().size());
    out.printf("IDs from:          %d%n", plan.memberId());
    out.printf("Timestamps from:   %s%n", Instant.ofEpochMilli(plan.timestampFloor()));
    out.printf("GC safe point:     %s%n", time(plan.copy().getMeta().getSafePoint()));
    out.printf("Settings as of:    %s%n", time(plan.copy().getVersion()));
    out.printf(
        "etcd keys:         %s%n",
        survey.survivor().map(state -> "as of revision " + state.etcd().revision()).orElse("lost"));
    if (!plan.missing().isEmpty()) {
      out.printf(
          "Warning: stores %s did not respond. If the old placement driver kept running while it"
              + " could reach only these stores, pass --timestamps-after with a timestamp from"
              + " after its failure.%n",
          plan.missing());
    }
    out.flush();
  }

  private static String time(long timestamp) {
    return timestamp == 0
        ? "none"
        : Instant.ofEpochMilli(Timestamps.physicalMillis(timestamp)).toString();
  }

  private static <T> T await(CompletableFuture<T> result) {
    return Blocking.await(
        result,
        TIMEOUT,
        () ->
            new IllegalStateException(
                "The stores did not respond within " + Durations.format(TIMEOUT) + "."));
  }
}
