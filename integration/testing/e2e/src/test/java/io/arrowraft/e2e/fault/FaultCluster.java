package io.arrowraft.e2e.fault;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster of placement driver and store processes without a supervisor, so that only the test
 * restarts them. On a {@link NamespaceNetwork}, store N runs on node N. A single placement driver
 * runs on node 0; with several members, member N shares node N with store N, and each node is a
 * zone. Otherwise all processes listen on loopback.
 */
final class FaultCluster implements AutoCloseable {
  private static final int PD_PORT = 2379;
  private static final int STORE_PORT = 20160;
  private static final int STATUS_PORT = 20180;
  private static final int SQL_PORT = 4000;
  private static final int SQL_STATUS_PORT = 10080;
  private static final String PD_JVM = "-Xms64m -Xmx256m -XX:MaxDirectMemorySize=64m";
  private static final String STORE_JVM = "-Xms128m -Xmx512m -XX:MaxDirectMemorySize=256m";

  private final Path data;
  private final Optional<NamespaceNetwork> network;
  private final int[] ports;
  private final Options options;
  private final Path launcher;
  private final List<ServerNode> pds = new ArrayList<>();
  private final List<ServerNode> stores = new ArrayList<>();
  private final List<ServerNode> sqlServers = new ArrayList<>();

  /**
   * Options for running the processes.
   *
   * @param network must have at least one node more than there are stores; the caller retains
   *     ownership
   * @param storesMax maximum number of stores, including those added later
   * @param pdMembers number of placement driver members
   * @param arguments extra command-line arguments for each placement driver and store
   * @param storeArguments extra command-line arguments for each store
   * @param storeJvm JVM options for each store
   * @param clocks the clocks of the nodes, if they are not to use the machine's
   */
  record Options(
      Optional<NamespaceNetwork> network,
      int storesMax,
      int pdMembers,
      List<String> arguments,
      List<String> storeArguments,
      String storeJvm,
      Optional<NodeClocks> clocks) {

    /** Arguments that make a killed process lose its unsynced writes. */
    static final List<String> LOSE_UNSYNCED_WRITES = List.of("--manual-wal-flush");

    /** Returns the default options. */
    static Options of(Optional<NamespaceNetwork> network, int storesMax) {
      return new Options(network, storesMax, 1, List.of(), List.of(), STORE_JVM, Optional.empty());
    }

    Options withArguments(List<String> others) {
      return new Options(network, storesMax, pdMembers, others, storeArguments, storeJvm, clocks);
    }

    Options withStoreArguments(String... others) {
      return new Options(
          network, storesMax, pdMembers, arguments, List.of(others), storeJvm, clocks);
    }

    Options withPdMembers(int members) {
      return new Options(network, storesMax, members, arguments, storeArguments, storeJvm, clocks);
    }

    Options withClocks(NodeClocks own) {
      return new Options(
          network, storesMax, pdMembers, arguments, storeArguments, storeJvm, Optional.of(own));
    }

    Options withStoreJvm(String others) {
      return new Options(network, storesMax, pdMembers, arguments, storeArguments, others, clocks);
    }
  }

  private FaultCluster(Path launcher, Path data, Options options) throws IOException {
    this.launcher = launcher;
    this.data = data;
    this.network = options.network();
    this.options = options;
    this.ports = FreePorts.consecutive(options.pdMembers() + 2 * options.storesMax());
    for (int member = 1; member <= options.pdMembers(); member++) {
      pds.add(newPd(member, false));
    }
  }

  /** Starts the placement drivers and {@code stores} stores, and waits until they are ready. */
  static FaultCluster start(Path data, int stores, Options options) throws IOException {
    return start(SourceTree.launcher(), data, stores, options);
  }

  /** Starts a cluster with the launcher of another release. */
  static FaultCluster start(Path launcher, Path data, int stores, Options options)
      throws IOException {
    FaultCluster cluster = new FaultCluster(launcher, data, options);
    try {
      cluster.pds.forEach(ServerNode::start);
      cluster.pds.forEach(ServerNode::awaitReady);
      for (int i = 0; i < stores; i++) {
        Path directory = cluster.data.resolve("store-" + (i + 1));
        cluster.stores.add(cluster.newStore(directory, cluster.host(i + 1)).start());
        if (i == 0) {
          // The first store bootstraps the cluster.
          cluster.stores.get(0).awaitReady();
        }
      }
      cluster.stores.forEach(ServerNode::awaitReady);
      return cluster;
    } catch (RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /**
   * Starts a cluster with one additional store.
   *
   * @param disk the directory for that store's data
   */
  static FaultCluster start(Path data, int stores, Options options, Path disk) throws IOException {
    FaultCluster cluster = start(data, stores, options);
    try {
      cluster.addStore(disk.resolve("store"));
      return cluster;
    } catch (RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /** Starts a stopped member, whose directory must be empty, as a new member of the group. */
  void rejoinPd(int member) {
    pds.set(member - 1, newPd(member, true));
    pds.get(member - 1).start().awaitReady();
  }

  private ServerNode newPd(int member, boolean joins) {
    String name = "pd-" + member;
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "pd",
                "--name=" + name,
                "--host=" + host(pdNode(member)),
                "--port=" + pdPort(member),
                "--data=" + data.resolve(name)));
    arguments.addAll(options.arguments());
    if (joins) {
      arguments.add("--join=" + pdAddress(1));
    } else if (options.pdMembers() > 1) {
      arguments.add(
          "--initial-cluster="
              + IntStream.rangeClosed(1, options.pdMembers())
                  .mapToObj(each -> "pd-" + each + "=" + pdAddress(each))
                  .collect(Collectors.joining(",")));
    }
    return new ServerNode(
        name,
        new ServerNode.Addresses(pdAddress(member), pdAddress(member)),
        command(pdNode(member), arguments.toArray(String[]::new)),
        PD_JVM,
        data.resolve(name + "-log"));
  }

  /**
   * Creates the next store's node without starting it.
   *
   * @param advertisedHost the host that the store advertises
   */
  private ServerNode newStore(Path directory, String advertisedHost, String... ownArguments) {
    int number = stores.size() + 1;
    int port = storePort(number);
    String status =
        host(number) + ":" + (network.isPresent() ? STATUS_PORT : ports[place(number) + 1]);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "store",
                "run",
                "--address=" + host(number) + ":" + port,
                "--advertise-host=" + advertisedHost,
                "--status-address=" + status,
                "--pd=" + pdAddress(),
                "--set=memory-usage-limit=1GiB",
                "--data=" + directory));
    arguments.addAll(options.arguments());
    arguments.addAll(options.storeArguments());
    arguments.addAll(List.of(ownArguments));
    return new ServerNode(
        "store-" + number,
        new ServerNode.Addresses(advertisedHost + ":" + port, status),
        command(number, arguments.toArray(String[]::new)),
        options.storeJvm(),
        data.resolve("store-" + number + "-log"));
  }

  private int storePort(int number) {
    return network.isPresent() ? STORE_PORT : ports[place(number)];
  }

  /** Returns the index in {@code ports} of the first of a store's two ports. */
  private int place(int number) {
    return options.pdMembers() + 2 * (number - 1);
  }

  private List<String> command(int node, String... arguments) {
    List<String> command = new ArrayList<>();
    network.ifPresent(present -> command.addAll(present.at(node)));
    options.clocks().ifPresent(clocks -> command.addAll(clocks.at(node)));
    command.add(launcher.toString());
    command.addAll(List.of(arguments));
    if (network.isPresent() && options.pdMembers() > 1) {
      command.add("--labels=zone=" + zone(node));
    }
    command.add("--stop-with-parent");
    // Running without TLS is safe, because the network is private to the test.
    command.add("--insecure");
    return command;
  }

  private String host(int node) {
    return network.map(present -> present.address(node)).orElse("127.0.0.1");
  }

  private int pdNode(int member) {
    return options.pdMembers() == 1 ? 0 : member;
  }

  private int pdPort(int member) {
    return network.isPresent() ? PD_PORT : ports[member - 1];
  }

  private String pdAddress(int member) {
    return host(pdNode(member)) + ":" + pdPort(member);
  }

  /** Returns the comma-separated addresses of all placement driver members. */
  String pdAddress() {
    return IntStream.rangeClosed(1, options.pdMembers())
        .mapToObj(this::pdAddress)
        .collect(Collectors.joining(","));
  }

  AsyncClient connect() {
    return AsyncClient.connect(
        ClientOptions.of(pdAddress()).withLostResponses(LostResponsePolicy.REPEAT));
  }

  /** Returns the first placement driver member. */
  ServerNode pd() {
    return pds.get(0);
  }

  /** Returns all placement driver members. */
  List<ServerNode> pds() {
    return List.copyOf(pds);
  }

  List<ServerNode> stores() {
    return List.copyOf(stores);
  }

  /** Returns the placement drivers followed by the stores. */
  List<ServerNode> all() {
    List<ServerNode> all = new ArrayList<>(pds);
    all.addAll(stores);
    return all;
  }

  List<ServerNode> sqlServers() {
    return List.copyOf(sqlServers);
  }

  /** Returns the name of a node's zone. */
  static char zone(int node) {
    return (char) ('a' + node - 1);
  }

  /** Returns the processes of a node, in a cluster that has one of each type on every node. */
  List<ServerNode> on(int node) {
    return List.of(sqlServers.get(node - 1), stores.get(node - 1), pds.get(node - 1));
  }

  /** Returns a node's index in the {@link NamespaceNetwork}. */
  int place(ServerNode node) {
    return pds.contains(node) ? pdNode(pds.indexOf(node) + 1) : stores.indexOf(node) + 1;
  }

  /** Starts an additional store in a new directory. */
  ServerNode addStore() {
    return addStore(data.resolve("store-" + (stores.size() + 1)));
  }

  ServerNode addStore(Path directory) {
    return addStore(directory, host(stores.size() + 1));
  }

  /** Starts an additional store that advertises a different host than it listens on. */
  ServerNode addStoreAdvertising(String advertisedHost) {
    return addStore(data.resolve("store-" + (stores.size() + 1)), advertisedHost);
  }

  /**
   * Starts an additional columnar store and adds the rule that places a learner of each region on
   * it.
   */
  ServerNode addColumnarStore() {
    int number = stores.size() + 1;
    ServerNode store =
        addStore(data.resolve("store-" + number), host(number), "--labels=engine=columnar");
    ctl("columnar", "set", "1");
    return store;
  }

  /** Starts an SQL server on a node of the network. */
  ServerNode addSqlServer(int node, Path rootPasswordFile) {
    String name = "sql-" + node;
    ServerNode server =
        new ServerNode(
            name,
            new ServerNode.Addresses(
                host(node) + ":" + SQL_PORT, host(node) + ":" + SQL_STATUS_PORT),
            command(
                node,
                "sql-server",
                "--host=" + host(node),
                "--port=" + SQL_PORT,
                "--status-port=" + SQL_STATUS_PORT,
                "--pd=" + pdAddress(),
                "--root-password-file=" + rootPasswordFile,
                "--data=" + data.resolve(name)),
            "-Xmx768m",
            data.resolve(name + "-log"));
    sqlServers.add(server);
    return server.start().awaitReady();
  }

  /** Runs {@code arrowraft ctl}, which must succeed. */
  void ctl(String... arguments) {
    List<String> command = new ArrayList<>(List.of(SourceTree.launcher().toString(), "ctl"));
    command.addAll(List.of(arguments));
    command.add("--pd=" + pdAddress());
    HostCommands.run(command.toArray(String[]::new));
  }

  private ServerNode addStore(Path directory, String advertisedHost, String... ownArguments) {
    ServerNode store = newStore(directory, advertisedHost, ownArguments);
    stores.add(store);
    return store.start().awaitReady();
  }

  /** Returns the port of the next store to be added. */
  int nextStorePort() {
    return storePort(stores.size() + 1);
  }

  /** Returns the region of a raw key, according to the placement driver. */
  static PdRegion region(AsyncClient client, Bytes rawKey) {
    return client.await(client.placement().scanRegions(rawKey, Bytes.EMPTY, 1)).get(0);
  }

  /** Returns the store that leads the region of a raw key. */
  ServerNode leader(AsyncClient client, Bytes rawKey) {
    long storeId =
        region(client, rawKey)
            .leader()
            .orElseThrow(() -> new IllegalStateException("no known leader for key " + rawKey))
            .getStoreId();
    String address =
        client.await(client.placement().stores()).stream()
            .filter(store -> store.id() == storeId)
            .findFirst()
            .orElseThrow()
            .address();
    return stores.stream()
        .filter(store -> store.address().equals(address))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    List<ServerNode> victims = all();
    victims.addAll(sqlServers);
    for (ServerNode victim : victims) {
      if (victim.isAlive()) {
        victim.kill();
      }
    }
  }
}
