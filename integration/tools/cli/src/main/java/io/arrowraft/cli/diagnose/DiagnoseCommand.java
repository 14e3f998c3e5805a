package io.arrowraft.cli.diagnose;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.sql.config.SqlSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Writes the state of all reachable processes to one archive. */
@Command(
    name = "diagnose",
    mixinStandardHelpOptions = true,
    description = {
      "Write an archive for a bug report, with the versions, settings, metrics, threads and recent log of each process, and the state of the cluster.",
      "It contains no keys, rows, statements or secrets. Processes that do not respond are listed and skipped."
    })
public final class DiagnoseCommand implements Callable<Integer> {
  private static final String API = "/pd/api/v1";
  private static final int CONCURRENT_NODES = 16;
  private static final List<String> REGION_CHECKS =
      List.of(
          "no-leader",
          "miss-peer",
          "extra-peer",
          "down-peer",
          "pending-peer",
          "offline-peer",
          "joint-state");

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description = "The archive, which must not exist (default: arrowraft-diagnose-TIME.zip).")
  private Path output = Path.of("arrowraft-diagnose-" + Instant.now().getEpochSecond() + ".zip");

  @Option(
      names = "--store",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Status addresses of stores, if no member of the placement driver responds.")
  private List<String> stores = List.of();

  @Option(
      names = "--sql-server",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Status addresses of the SQL servers (default: the default status port on the host of each registered server).")
  private List<String> sqlServers = List.of();

  @Mixin private PlacementEndpoints pd;
  @Spec private CommandSpec spec;

  private final List<NodeReport> reports = new ArrayList<>();
  private final Set<String> members = new ConcurrentSkipListSet<>();
  private final Set<String> knownStores = new ConcurrentSkipListSet<>();
  private final Set<String> knownSqlServers = new ConcurrentSkipListSet<>();

  @Override
  public Integer call() throws IOException {
    if (Files.exists(output)) {
      throw new IllegalArgumentException(
          output + " already exists. Choose another file with --output.");
    }
    // Fail now if the file cannot be created, but leave none behind if the command is interrupted.
    Files.delete(Files.createFile(output));
    ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_NODES);
    try {
      collect(pool, "pd", pd.addresses(), this::member);
      members.removeAll(pd.addresses());
      collect(pool, "pd", List.copyOf(members), this::member);
      reports.stream()
          .filter(member -> !member.files().isEmpty())
          .findFirst()
          .ifPresent(member -> collect(pool, "cluster", List.of(member.address()), this::cluster));
      knownStores.addAll(stores);
      collect(pool, "store", knownStores, DiagnoseCommand::store);
      collect(
          pool,
          "sql",
          sqlServers.isEmpty() ? knownSqlServers : sqlServers,
          server -> server.addProcess().addSettings("/config/settings"));
    } finally {
      pool.shutdownNow();
    }
    try (ZipOutputStream archive =
        new ZipOutputStream(Files.newOutputStream(output, StandardOpenOption.CREATE_NEW))) {
      return write(archive);
    }
  }

  private void collect(
      Executor pool, String kind, Collection<String> addresses, Consumer<NodeReport> collector) {
    List<NodeReport> nodes =
        addresses.stream()
            .filter(address -> !address.isEmpty())
            .distinct()
            .map(address -> new NodeReport(pd.tls(), kind, address))
            .toList();
    if (!nodes.isEmpty()) {
      // A frozen node takes 30 s to time out.
      PrintWriter progress = spec.commandLine().getErr();
      progress.printf(
          "Collecting from %s (%s)%n",
          nodes.stream().map(NodeReport::address).collect(Collectors.joining(", ")), kind);
      progress.flush();
    }
    nodes.stream()
        .map(node -> CompletableFuture.runAsync(() -> collector.accept(node), pool))
        .toList()
        .forEach(CompletableFuture::join);
    reports.addAll(nodes);
  }

  /** Uses only the routes that a member serves without a leader. */
  private void member(NodeReport member) {
    member.addProcess().addSettings("/diagnostics/settings");
    knownStores.addAll(
        member.addJson("stores", "/diagnostics/stores").findValuesAsText("status_address"));
    for (JsonNode urls : member.addJson("members", API + "/members").findValues("client_urls")) {
      members.add(urls.path(0).asText().replaceFirst("^https?://", ""));
    }
    member.addJson("health", API + "/health");
  }

  private void cluster(NodeReport cluster) {
    if (cluster.addJson("status", API + "/cluster/status").isMissingNode()) {
      return;
    }
    cluster.addJson("stores", API + "/stores");
    cluster.addJson("operators", API + "/operators?object=true");
    cluster.addJson("statements", "/dashboard/statements?format=json&period=all");
    // One request for each kind, so that the many moves after a failure do not displace its cause.
    List.of("election", "store", "move", "ddl", "setting").forEach(cluster::addEvents);
    int statusPort = SqlSettings.fixed().get(SqlSettings.STATUS_PORT);
    for (String mysql :
        cluster
            .addJson("sql-servers", "/dashboard/sql-servers?format=json")
            .findValuesAsText("address")) {
      knownSqlServers.add(mysql.replaceFirst(":\\d+$", ":" + statusPort));
    }
    cluster.addJson("gc", API + "/gc/safepoint");
    REGION_CHECKS.forEach(
        check -> cluster.addJson("regions-" + check, API + "/regions/check/" + check));
  }

  private static void store(NodeReport store) {
    store.addProcess().addSettings("/config/settings");
    store.addJson("status", "/status");
    store.addJson("regions", "/regions");
  }

  private int write(ZipOutputStream archive) throws IOException {
    Map<String, String> files = new LinkedHashMap<>();
    reports.forEach(report -> files.putAll(report.files()));
    String missing =
        reports.stream()
            .flatMap(report -> report.failures().stream())
            .map(failure -> "Missing: " + failure + "\n")
            .collect(Collectors.joining());
    int code = files.isEmpty() ? 1 : 0;
    files.put(
        "summary.txt",
        "Collected at " + Instant.now() + " by " + ProcessDiagnostics.versions() + "\n" + missing);
    for (Map.Entry<String, String> file : files.entrySet()) {
      archive.putNextEntry(new ZipEntry(file.getKey()));
      archive.write(file.getValue().getBytes(StandardCharsets.UTF_8));
    }
    archive.finish();
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%sWrote %d files to %s.%n", missing, files.size(), output);
    out.flush();
    return code;
  }
}
