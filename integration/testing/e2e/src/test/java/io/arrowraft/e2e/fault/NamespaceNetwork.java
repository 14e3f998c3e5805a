package io.arrowraft.e2e.fault;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A network namespace for each node, all bridged to the test process. Traffic between two nodes is
 * blocked with a blackhole route, one direction at a time.
 *
 * <p>Addresses are in 198.18.0.0/15, which is reserved for network testing (RFC 2544).
 */
final class NamespaceNetwork implements AutoCloseable {
  /** The node index of the test process, and therefore of all clients, in {@link #cut}. */
  static final int CLIENTS = -1;

  /** The index of a gateway with a hardware address that no interface has. */
  private static final int VOID = 200;

  private static final Pattern SPACE = Pattern.compile("ar(\\d+)n\\d+");

  private record Cut(int from, int to) {}

  private final String id = "ar" + ProcessHandle.current().pid();
  private final String subnet;
  private final int nodes;
  private final List<Cut> cuts = new ArrayList<>();

  private RunningProgram delayLine;

  private NamespaceNetwork(int nodes) {
    this.nodes = nodes;
    long pid = ProcessHandle.current().pid();
    subnet = "198.%d.%d.".formatted(18 + (pid >> 8 & 1), pid & 255);
  }

  /**
   * Creates a network with the given number of nodes.
   *
   * @throws HostCommands.DeniedException if the machine does not permit network namespaces, in
   *     which case nothing is left behind
   */
  static NamespaceNetwork open(int nodes) {
    removeLeftovers();
    NamespaceNetwork network = new NamespaceNetwork(nodes);
    try {
      network.build();
      return network;
    } catch (HostCommands.DeniedException denied) {
      network.close();
      throw denied;
    }
  }

  /**
   * Like {@link #open}, but prints a notice and returns empty if the machine does not permit
   * network namespaces.
   */
  static Optional<NamespaceNetwork> tryOpen(int nodes) {
    try {
      return Optional.of(open(nodes));
    } catch (HostCommands.DeniedException denied) {
      System.out.println(
          "NOTICE: partitions are not tested, because this machine does not permit network"
              + " namespaces: "
              + denied.getMessage());
      return Optional.empty();
    }
  }

  private void build() {
    HostCommands.run("ip", "link", "add", "name", bridge(), "type", "bridge");
    HostCommands.run("ip", "address", "add", address(CLIENTS) + "/24", "dev", bridge());
    HostCommands.run("ip", "link", "set", bridge(), "up");
    for (int node = 0; node < nodes; node++) {
      String outside = id + "v" + node;
      HostCommands.run("ip", "netns", "add", space(node));
      HostCommands.run(
          "ip",
          "link",
          "add",
          "name",
          outside,
          "type",
          "veth",
          "peer",
          "name",
          "eth0",
          "netns",
          space(node));
      HostCommands.run("ip", "link", "set", outside, "master", bridge(), "up");
      ip(node, "address add " + address(node) + "/24 dev eth0");
      ip(node, "link set lo up");
      ip(node, "link set eth0 up");
      ip(
          node,
          "neighbour add " + address(VOID) + " lladdr 02:00:00:00:00:01 nud permanent dev eth0");
    }
  }

  /** Returns the IP address of a node or of {@link #CLIENTS}. */
  String address(int node) {
    return subnet + (node == CLIENTS ? 1 : 10 + node);
  }

  /** Returns the prefix that runs a command in a node's namespace. */
  List<String> at(int node) {
    return List.of("ip", "netns", "exec", space(node));
  }

  /** Delays all later packets between nodes. Traffic with the test process is not delayed. */
  void delay(Duration oneWay) throws IOException {
    Path script = Path.of("src/test/resources/delay-packets.py");
    List<String> command = new ArrayList<>(List.of("python3", script.toString()));
    command.add(Long.toString(oneWay.toMillis()));
    IntStream.range(0, nodes).forEach(node -> command.add(tunnel(node) + "=" + address(node)));
    delayLine = Program.of(command).start().awaitReady();
    for (int node = 0; node < nodes; node++) {
      HostCommands.run("ip", "link", "set", tunnel(node), "netns", space(node));
      ip(node, "link set " + tunnel(node) + " mtu 32000 up");
    }
    for (int from = 0; from < nodes; from++) {
      for (int to = 0; to < nodes; to++) {
        if (from != to) {
          // The routes of faults have the metric 0, so they take precedence.
          ip(from, "route add %s dev %s metric 1".formatted(address(to), tunnel(from)));
        }
      }
    }
  }

  /** Blocks traffic from one node to another. {@code from} must not be {@link #CLIENTS}. */
  void cut(int from, int to) {
    ip(from, "route add blackhole " + address(to) + " proto static");
    cuts.add(new Cut(from, to));
  }

  /** Blocks traffic between two nodes in both directions. */
  void separate(int one, int other) {
    if (one != CLIENTS) {
      cut(one, other);
    }
    if (other != CLIENTS) {
      cut(other, one);
    }
  }

  /**
   * Drops the packets between two nodes in both directions. Unlike with {@link #cut}, the sender
   * gets no error, so even a new connection waits for its timeout.
   */
  void drop(int one, int other) {
    for (Cut link : List.of(new Cut(one, other), new Cut(other, one))) {
      if (link.from() != CLIENTS) {
        ip(
            link.from(),
            "route add %s via %s proto static".formatted(address(link.to()), address(VOID)));
        cuts.add(link);
      }
    }
  }

  /** Restores all connectivity. */
  void heal() {
    for (Cut cut : cuts) {
      ip(cut.from(), "route flush exact " + address(cut.to()) + "/32 proto static");
    }
    cuts.clear();
  }

  @Override
  public void close() {
    if (delayLine != null) {
      delayLine.terminate();
    }
    for (int node = 0; node < nodes; node++) {
      if (spaces().contains(space(node))) {
        // This also deletes the namespace's link.
        HostCommands.undo(List.of("ip", "netns", "del", space(node)));
      }
    }
    if (HostCommands.run("ip", "-brief", "link").contains(bridge())) {
      HostCommands.undo(List.of("ip", "link", "del", bridge()));
    }
  }

  /** Removes the namespaces and bridges of test runs that were killed. */
  private static void removeLeftovers() {
    for (String space : spaces()) {
      Matcher name = SPACE.matcher(space);
      if (name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()) {
        HostCommands.undo(List.of("ip", "netns", "del", space));
        String bridge = "ar" + name.group(1) + "b";
        if (HostCommands.run("ip", "-brief", "link").contains(bridge)) {
          HostCommands.undo(List.of("ip", "link", "del", bridge));
        }
      }
    }
  }

  private static List<String> spaces() {
    return HostCommands.run("ip", "netns", "list")
        .lines()
        .map(line -> line.replaceFirst(" .*", ""))
        .toList();
  }

  private void ip(int node, String command) {
    HostCommands.run(("ip -n " + space(node) + " " + command).split(" ", -1));
  }

  private String tunnel(int node) {
    return id + "t" + node;
  }

  private String bridge() {
    return id + "b";
  }

  private String space(int node) {
    return id + "n" + node;
  }
}
