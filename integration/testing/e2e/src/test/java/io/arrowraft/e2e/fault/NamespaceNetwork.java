package io.arrowraft.e2e.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network namespace for each node, all bridged to the test process. Traffic between two nodes is
 * blocked with a blackhole route, one direction at a time.
 *
 * <p>Addresses are in 198.18.0.0/15, which is reserved for network testing (RFC 2544).
 */
final class NamespaceNetwork implements AutoCloseable {
  /** The node index of the test process, and therefore of all clients, in {@link #cut}. */
  static final int CLIENTS = -1;

  private static final Pattern SPACE = Pattern.compile("ar(\\d+)n\\d+");

  private record Cut(int from, int to) {}

  private final String id = "ar" + ProcessHandle.current().pid();
  private final String subnet;
  private final int nodes;
  private final List<Cut> cuts = new ArrayList<>();
  private final List<Cut> drops = new ArrayList<>();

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
      HostCommands.run(
          "ip", "-n", space(node), "address", "add", address(node) + "/24", "dev", "eth0");
      HostCommands.run("ip", "-n", space(node), "link", "set", "lo", "up");
      HostCommands.run("ip", "-n", space(node), "link", "set", "eth0", "up");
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

  /** Blocks traffic from one node to another. {@code from} must not be {@link #CLIENTS}. */
  void cut(int from, int to) {
    HostCommands.run("ip", "-n", space(from), "route", "add", "blackhole", address(to) + "/32");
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
        // No interface has this hardware address.
        HostCommands.run(
            "ip",
            "-n",
            space(link.from()),
            "neighbour",
            "replace",
            address(link.to()),
            "lladdr",
            "02:00:00:00:00:01",
            "nud",
            "permanent",
            "dev",
            "eth0");
        drops.add(link);
      }
    }
  }

  /** Restores all connectivity. */
  void heal() {
    for (Cut link : drops) {
      HostCommands.run(
          "ip", "-n", space(link.from()), "neighbour", "del", address(link.to()), "dev", "eth0");
    }
    drops.clear();
    for (Cut cut : cuts) {
      HostCommands.run(
          "ip", "-n", space(cut.from()), "route", "del", "blackhole", address(cut.to()) + "/32");
    }
    cuts.clear();
  }

  @Override
  public void close() {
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

  private String bridge() {
    return id + "b";
  }

  private String space(int node) {
    return id + "n" + node;
  }
}
