package io.arrowraft.cli.process;

import io.arrowraft.cli.security.LocalTls;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.storage.rocks.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Starts the processes of a local cluster concurrently, supervises each one independently, and
 * stops them together.
 */
public final class ClusterSupervisor implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  /**
   * Computes the cluster's settings for the given numbers of stores and placement drivers, which
   * are known only after the data directory has been read.
   */
  @FunctionalInterface
  public interface Sizing {
    ClusterConfig of(int stores, int placementDrivers);
  }

  /** The process name of the first placement driver, and the name prefix of the others. */
  private static final String PD = "pd";

  private static final String SQL = "sql";
  private static final String COLUMNAR = ColumnarLabel.KEY + "=" + ColumnarLabel.VALUE;

  private final ClusterLayout layout;
  private final PrintWriter out;
  private final List<SupervisedProcess> placementDrivers = new ArrayList<>();
  private final List<SupervisedProcess> stores = new ArrayList<>();
  private final List<SupervisedProcess> sqlServers = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final List<String> labels;
  private final LogFormat logFormat;
  private final LocalTls security;
  private final Sizing sizing;
  private ClusterConfig config;
  private PdMembership pds;
  private LocalStoreMembership roster;
  private ControlSocket control;
  private int firstStore;

  /** The number of stores and placement drivers with which the cluster starts. */
  private int servers;

  private boolean stopping;

  /**
   * @param labels label sets, assigned to the stores and to the members round-robin; may be empty
   * @param security the TLS configuration passed to each process
   * @param out receives status messages for the user
   */
  public ClusterSupervisor(
      ClusterLayout layout,
      Sizing sizing,
      List<String> labels,
      LogFormat logFormat,
      LocalTls security,
      PrintWriter out) {
    this.layout = layout;
    this.sizing = sizing;
    this.labels = List.copyOf(labels);
    this.logFormat = logFormat;
    this.security = security;
    this.out = out;
  }

  /**
   * Starts the cluster and returns once it is serving. A store that starts slowly or needs several
   * attempts does not delay the other stores.
   *
   * @param columnar the minimum number of columnar stores, in addition to the regular stores
   * @throws IllegalStateException with the process's error message, if a process fails to start
   */
  public void start(int columnar) throws IOException, InterruptedException {
    pds = PdMembership.open(layout);
    roster = LocalStoreMembership.open(layout.data());
    List<Integer> numbers = roster.numbers(layout.stores());
    firstStore = numbers.get(0);
    int existingColumnar =
        (int) numbers.stream().filter(store -> labels(store).contains(COLUMNAR)).count();
    int storeCount = numbers.size() + Math.max(0, columnar - existingColumnar);
    servers = storeCount + pds.members();
    config = sizing.of(storeCount, pds.members());
    boolean isNew = numbers.stream().map(layout::storeData).noneMatch(DataDirectory::isUsed);
    print(
        "starting %s and %d stores in %s",
        pds.members() == 1 ? "a placement driver" : pds.members() + " placement drivers",
        numbers.size(),
        layout.data());
    startPlacementDrivers();
    List<SupervisedProcess> together = numbers.stream().map(this::superviseStore).toList();
    together.forEach(SupervisedProcess::start);
    int serving = 0;
    for (SupervisedProcess store : together) {
      serving += awaitServingOrLost(store) ? 1 : 0;
    }
    if (serving == 0) {
      throw new IllegalStateException(
          "No store started. See the errors above and the logs in " + layout.data() + ".");
    }
    InitialReplicaPlacement placement =
        new InitialReplicaPlacement(security.administrator(), layout.pdAddress(1));

    if (isNew && serving > 1 && !placement.awaitVoters(serving - existingColumnar)) {
      print(
          "the first region is not fully replicated yet; check its replicas with `arrowraft ctl"
              + " region`");
    }
    for (int added = existingColumnar; added < columnar; added++) {
      print("%s (columnar)", addStore(COLUMNAR));
    }
    if (columnar > 0) {
      placement.addColumnarRule();
    }
    openControl();
  }

  /** Prints that the cluster is ready, with its addresses. */
  public void printReady() {
    print("ready: pd %s", pdAddresses());
    print(
        "dashboard: %s://%s/dashboard", security.client().scheme(), pdAddresses().split(",", 2)[0]);
    print(
        "metrics of the first store: %s://%s/metrics",
        security.client().scheme(), layout.statusAddress(firstStore));
    security.instructions().forEach(this::print);
  }

  /**
   * Starts the SQL server in the background, and prints how to connect once it is serving. The
   * cluster keeps running if the server cannot start.
   */
  public void startSqlServer(LocalSqlServer server) {
    SupervisedProcess process =
        new SupervisedProcess(SQL, () -> newSqlServer(server), this::print, () -> {});
    synchronized (this) {
      requireRunning();
      sqlServers.add(process);
    }
    process.start();
    process
        .startResult()
        .whenComplete(
            (serving, failure) -> {
              if (failure != null && !isStopping()) {
                print(
                    "%s. The cluster runs without it; see --sql-port and --no-sql.",
                    Async.cause(failure).getMessage());
              } else if (failure == null && serving) {
                server.instructions().forEach(this::print);
              }
            });
  }

  private synchronized boolean isStopping() {
    return stopping;
  }

  private ServerProcess newSqlServer(LocalSqlServer server) {
    Path data = layout.data().resolve(SQL);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "sql-server",
                "--pd=" + pdAddresses(),
                "--data=" + data,
                "--log-format=" + logFormat,
                "--stop-with-parent"));
    arguments.addAll(security.arguments());
    arguments.addAll(ServingOptions.inheritArguments(security.forSqlClients(server.settings())));
    return new ServerProcess(
        SQL, jvmOptions(SqlSettings.jvmSizes(server.settings())), arguments, data);
  }

  /**
   * Opens the control socket. A failure is not fatal, because stores can also be added by starting
   * them manually.
   */
  private void openControl() {
    try {
      control = ControlSocket.open(layout.data(), this::handleControlRequest);
    } catch (IOException | UnsupportedOperationException error) {
      print(
          "cannot open the control socket, so `arrowraft store add` will not work: %s",
          error.getMessage());
    }
  }

  private String handleControlRequest(String line) {
    String[] words = line.strip().split(" ", 2);
    String argument = words.length > 1 ? words[1].strip() : "";
    try {
      return switch (words[0]) {
        case "add-store" -> addStore(argument);
        case "forget-store" -> forgetStore(argument);
        case "placement" -> pdAddresses();
        default ->
            throw new IllegalArgumentException("Unknown control command '" + words[0] + "'.");
      };
    } catch (IOException failure) {
      throw new IllegalStateException(failure.getMessage(), failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  /** Adds and starts a store. Calls never overlap, because there is a single control thread. */
  private String addStore(String storeLabels) throws IOException, InterruptedException {
    int number = roster.next(layout.stores());
    roster.add(number, storeLabels);
    SupervisedProcess store = superviseStore(number);
    store.start();
    boolean serves;
    try {
      serves = awaitServing(store);
    } catch (IllegalStateException error) {
      removeFromSupervision(store.name());
      roster.remove(number);
      throw error;
    }
    if (!serves) {
      throw new IllegalStateException(
          "store-%d has not started yet. `up` keeps retrying it.".formatted(number));
    }
    return "%s is serving at %s".formatted(layout.storeName(number), layout.storeAddress(number));
  }

  /** Stops a drained store and ensures that it is not started again. */
  private String forgetStore(String address) throws IOException, InterruptedException {
    // Search all stores that ever existed, because this one may have detected its removal and
    // exited already.
    for (int number = 1; number < roster.next(layout.stores()); number++) {
      if (layout.storeAddress(number).equals(address)) {
        roster.remove(number);
        SupervisedProcess store = removeFromSupervision("store-" + number);
        if (store != null) {
          store.stop();
          store.awaitExit(STOP_TIMEOUT, false);
        }
        return "%s is stopped; its directory %s can be deleted"
            .formatted(layout.storeName(number), layout.storeData(number));
      }
    }
    throw new IllegalArgumentException("This cluster has no store at " + address + ".");
  }

  private synchronized SupervisedProcess removeFromSupervision(String name) {
    for (SupervisedProcess store : stores) {
      if (store.name().equals(name)) {
        stores.remove(store);
        return store;
      }
    }
    return null;
  }

  /** Blocks until {@link #close} has stopped the cluster, and returns the exit code. */
  public int awaitStop() throws InterruptedException {
    stopped.await();
    return 0;
  }

  /**
   * Stops the SQL server, then all stores concurrently, without leadership transfers, and then the
   * placement drivers. Idempotent, and safe to call from a shutdown hook.
   */
  @Override
  public void close() {
    List<SupervisedProcess> first;
    List<SupervisedProcess> last;
    synchronized (this) {
      if (stopping) {
        return;
      }
      stopping = true;
      first = List.copyOf(stores);
      last = List.copyOf(placementDrivers);
    }
    if (control != null) {
      control.close();
    }
    try {
      stopTogether(sqlServers);
      stopTogether(first);
      stopTogether(last);
      print("stopped");
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } finally {
      stopped.countDown();
    }
  }

  private static void stopTogether(List<SupervisedProcess> processes) throws InterruptedException {
    processes.forEach(SupervisedProcess::stopWithCluster);
    for (SupervisedProcess process : processes) {
      process.awaitExit(STOP_TIMEOUT, true);
    }
  }

  /**
   * Starts the placement driver's initial members together, because they need each other to form a
   * majority. Members that join an existing group are started afterwards, because they need the
   * initial members.
   */
  private void startPlacementDrivers() throws InterruptedException {
    List<SupervisedProcess> together = new ArrayList<>();
    for (int member = 1; member <= pds.initialMembers(); member++) {
      together.add(supervisePd(member));
    }
    together.forEach(SupervisedProcess::start);
    awaitMajority(together);
    for (int member = pds.initialMembers() + 1; member <= pds.members(); member++) {
      SupervisedProcess joining = supervisePd(member);
      joining.start();
      awaitServingOrLost(joining);
    }
  }

  /**
   * Waits for the members to start. A member that fails to start, for example because it lost its
   * data, is tolerated if a majority is serving.
   */
  private void awaitMajority(List<SupervisedProcess> members) throws InterruptedException {
    int serving = 0;
    IllegalStateException lastError = null;
    for (SupervisedProcess member : members) {
      try {
        serving += awaitServing(member) ? 1 : 0;
      } catch (IllegalStateException error) {
        lastError = error;
        print(error.getMessage());
      }
    }
    if (lastError != null && serving <= members.size() / 2) {
      throw lastError;
    }
  }

  private SupervisedProcess supervisePd(int member) {
    String name = member == 1 ? PD : layout.pdName(member);
    SupervisedProcess process =
        new SupervisedProcess(name, () -> newPd(name, member), this::print, () -> {});
    synchronized (this) {
      requireRunning();
      placementDrivers.add(process);
    }
    return process;
  }

  private SupervisedProcess superviseStore(int number) {
    SupervisedProcess process =
        new SupervisedProcess(
            "store-" + number,
            () -> newStore(number),
            text -> print(text.contains(": pid ") ? text + ", " + layout.storeName(number) : text),
            () -> retire(number));
    synchronized (this) {
      requireRunning();
      stores.add(process);
    }
    return process;
  }

  private void requireRunning() {
    if (stopping) {
      throw new IllegalStateException("The cluster is stopping.");
    }
  }

  /**
   * Waits for a process to start and returns whether it is serving. Returns false instead of
   * failing if the node has lost data, because the cluster must be running for that node to be
   * replaced.
   */
  private boolean awaitServingOrLost(SupervisedProcess process) throws InterruptedException {
    try {
      return awaitServing(process);
    } catch (IllegalStateException failure) {
      if (!(failure.getCause() instanceof SupervisedProcess.DataLostException)) {
        throw failure;
      }
      print(failure.getMessage());
      return false;
    }
  }

  private static boolean awaitServing(SupervisedProcess process) throws InterruptedException {
    try {
      return process.startResult().get();
    } catch (ExecutionException error) {
      throw new IllegalStateException(error.getCause().getMessage(), error.getCause());
    }
  }

  private ServerProcess newPd(String name, int member) {
    List<String> arguments = new ArrayList<>();
    arguments.add("pd");
    arguments.add("--name=" + layout.pdName(member));
    arguments.add("--port=" + layout.pdPort(member));
    arguments.add("--data=" + layout.pdData(member));
    if (!labels.isEmpty()) {
      arguments.add("--labels=" + labels.get((member - 1) % labels.size()));
    }
    if (member > pds.initialMembers() || hasLostItsData(member)) {
      arguments.add("--join=" + otherPds(member));
    } else if (pds.initialMembers() > 1) {
      arguments.add("--initial-cluster=" + initialCluster());
    }
    arguments.add("--log-format=" + logFormat);
    arguments.add("--stop-with-parent");
    arguments.addAll(security.arguments());
    arguments.addAll(ServingOptions.inheritArguments(config.pd()));
    return new ServerProcess(
        name, jvmOptions(PdSettings.jvmSizes(config.pd())), arguments, layout.pdData(member));
  }

  /**
   * Returns whether a member's data directory is empty while another member has data. Such a member
   * rejoins as a new member once its old identity has been removed from the group.
   */
  private boolean hasLostItsData(int member) {
    return !DataDirectory.isUsed(layout.pdData(member))
        && IntStream.rangeClosed(1, pds.initialMembers())
            .anyMatch(other -> DataDirectory.ownerOf(layout.pdData(other)).isPresent());
  }

  private String otherPds(int member) {
    return IntStream.rangeClosed(1, pds.initialMembers())
        .filter(other -> other != member)
        .mapToObj(layout::pdAddress)
        .collect(Collectors.joining(","));
  }

  private String initialCluster() {
    return IntStream.rangeClosed(1, pds.initialMembers())
        .mapToObj(member -> layout.pdName(member) + "=" + layout.pdAddress(member))
        .collect(Collectors.joining(","));
  }

  /** Returns the comma-separated addresses of all placement drivers, as clients expect them. */
  public String pdAddresses() {
    return IntStream.rangeClosed(1, pds.members())
        .mapToObj(layout::pdAddress)
        .collect(Collectors.joining(","));
  }

  private ServerProcess newStore(int store) {
    List<String> arguments = new ArrayList<>(security.arguments());
    arguments.addAll(
        0,
        List.of(
            "store",
            "run",
            "--labels=" + labels(store),
            "--log-format=" + logFormat,
            "--address=" + layout.storeAddress(store),
            "--status-address=" + layout.statusAddress(store),
            "--pd=" + pdAddresses(),
            "--data=" + layout.storeData(store),
            "--stop-with-parent"));
    arguments.addAll(ServingOptions.inheritArguments(config.store()));
    return new ServerProcess(
        "store-" + store,
        jvmOptions(StoreSettings.jvmSizes(config.store())),
        arguments,
        layout.storeData(store));
  }

  private List<String> jvmOptions(JvmSizes sizes) {
    return LocalJvmOptions.of(sizes, servers, MachineResources.current().processors());
  }

  private String labels(int store) {
    return roster.labels(store, labels.isEmpty() ? "" : labels.get((store - 1) % labels.size()));
  }

  /**
   * Stops supervising a store that has detected its removal from the cluster, and records that it
   * must not be restarted. The other stores keep running.
   */
  private void retire(int number) {
    String name = "store-" + number;
    if (removeFromSupervision(name) == null) {
      return;
    }
    try {
      roster.remove(number);
    } catch (IOException failure) {
      print(
          "failed to record the removal of %s, so the next `up` will start it again: %s",
          name, failure.getMessage());
    }
    print(
        "%s has been removed from the cluster and is stopped; its directory %s can be deleted",
        layout.storeName(number), layout.storeData(number));
  }

  private void print(String text, Object... values) {
    print(text.formatted(values));
  }

  private void print(String text) {
    out.println(text);
    out.flush();
  }
}
