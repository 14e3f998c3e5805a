package io.arrowraft.pd;

import io.arrowraft.config.Configuration;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdClientConfig;
import io.arrowraft.pd.client.RpcPdClient;
import io.arrowraft.pd.replication.GroupConfig;
import io.arrowraft.pd.replication.InitialMember;
import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.testing.Machines;
import io.arrowraft.pd.testing.Machines.Machine;
import io.arrowraft.pd.testing.MemoryLog;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A simulated placement driver cluster. Each member runs on its own machine, and clients share
 * another.
 */
final class PdCluster {
  static final int PORT = 2379;

  final Machines machines;
  final List<Node> nodes = new ArrayList<>();
  final Machine clients;

  /** Creates the members without starting them. */
  PdCluster(long seed, int members) {
    machines = new Machines(seed);
    clients = machines.machine("clients");
    List<InitialMember> initial =
        IntStream.rangeClosed(1, members)
            .mapToObj(i -> new InitialMember("pd-" + i, "pd-" + i + ":" + PORT))
            .toList();
    for (InitialMember member : initial) {
      nodes.add(
          new Node(GroupConfig.alone("").withName(member.name()).withInitialCluster(initial)));
    }
  }

  /** Starts all members and waits until each is serving as a leader or follower. */
  PdCluster start() {
    List<CompletableFuture<Long>> started = nodes.stream().map(Node::start).toList();
    started.forEach(machines.clock::await);
    return this;
  }

  /** Creates a member that joins the cluster through the first two members. */
  Node newcomer(String name) {
    Node node = new Node(GroupConfig.alone(name).withJoin(List.of("pd-1:" + PORT, "pd-2:" + PORT)));
    nodes.add(node);
    return node;
  }

  void advance(Duration duration) {
    machines.clock.advance(duration);
  }

  <T> T await(CompletableFuture<T> future) {
    return machines.clock.await(future);
  }

  /** Creates a client configured with the addresses of all current members. */
  PdClient client() {
    List<String> addresses = nodes.stream().map(Node::address).toList();
    return client(PdClientConfig.defaults(addresses));
  }

  PdClient client(PdClientConfig config) {
    return new RpcPdClient(
        config, clients.client(), clients.environment(), clients.loop("pd-client"));
  }

  /** Waits until a member reports itself as the leader, and returns it. */
  Node leader() {
    for (int i = 0; i < 10_000; i++) {
      Optional<Node> leader = nodes.stream().filter(Node::leads).findFirst();
      if (leader.isPresent()) {
        return leader.get();
      }
      advance(Duration.ofMillis(1));
    }
    throw new AssertionError("no leader was elected within ten seconds");
  }

  List<Node> followers() {
    Node leader = leader();
    return nodes.stream().filter(node -> node != leader && node.machine.isUp()).toList();
  }

  /** One member and its machine. */
  final class Node {
    final String name;
    final Machine machine;
    private GroupConfig group;
    Configuration settings;
    MemoryLog log;
    MemoryEngine engine = new MemoryEngine();
    PlacementDriver driver;
    CompletableFuture<Long> started;
    private HttpHandler http;

    Node(GroupConfig group) {
      this.name = group.name();
      this.group = group;
      this.settings = PdConfig.defaults(name, PORT).settings();
      this.machine = machines.machine(name);
      this.log = new MemoryLog(machine.loop("disk"));
    }

    /** Changes the startup options so that the node joins the cluster through {@code member}. */
    Node joining(String member) {
      group = GroupConfig.alone(name).withJoin(List.of(member));
      return this;
    }

    /** Changes the startup options so that the node uses {@code members} as its initial cluster. */
    Node withInitialCluster(String... members) {
      group =
          group.withInitialCluster(
              Stream.of(members)
                  .map(member -> new InitialMember(member, member + ":" + PORT))
                  .toList());
      return this;
    }

    String address() {
      return name + ":" + PORT;
    }

    CompletableFuture<Long> start() {
      driver =
          new PlacementDriver(
              PdConfig.from(settings).withGroup(group),
              machine.environment(),
              machine.servers(),
              machine.client(),
              new ReplicatedState.Storage(log, engine));
      http = driver.http(Telemetry.unexposed(machine.meters), machine.loop("http"));
      started = driver.start();
      return started;
    }

    /** Crashes the node, which may lose its unsynced writes. */
    void kill() {
      machine.crash();
      engine = engine.crash(machines.random);
    }

    /** Restarts the node with empty disks and the same startup options. */
    CompletableFuture<Long> restartWiped() {
      machine.boot();
      engine = new MemoryEngine();
      log = new MemoryLog(machine.loop("disk"));
      return start();
    }

    CompletableFuture<Long> restart() {
      machine.boot();
      log.crash(machine.loop("disk"));
      return start();
    }

    /** Returns whether this member considers itself the leader. */
    boolean leads() {
      return machine.isUp()
          && driver != null
          && driver.leader().map(leader -> leader.name().equals(name)).orElse(false);
    }

    /** Sends a POST request without waiting for the response. */
    void post(String uri) {
      http.handle(HttpRequest.of("POST", uri, ""));
    }

    void delete(String uri) {
      http.handle(HttpRequest.of("DELETE", uri, ""));
    }

    /** Returns the names of the members in this member's view of the cluster. */
    Set<String> memberNames() {
      Set<String> names = new TreeSet<>();
      driver.members().forEach(member -> names.add(member.name()));
      return names;
    }

    Set<String> voters() {
      Set<String> names = new TreeSet<>();
      driver.members().stream().filter(Member::voter).forEach(member -> names.add(member.name()));
      return names;
    }

    HttpResult request(String method, String uri, String body) {
      return await(http.handle(HttpRequest.of(method, uri, body)).toCompletableFuture());
    }
  }
}
