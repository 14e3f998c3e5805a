package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Injects faults into a cluster with three zones, one at a time and in a random order. */
final class Nemesis {
  private static final int ZONES = 3;
  private static final Duration FAULT_DURATION = Duration.ofSeconds(10);

  enum Kind {
    PARTITION,
    PAUSE,
    KILL,
    CLOCK
  }

  /** A fault that has been injected and repaired. Its times are from {@code System.nanoTime}. */
  record Period(Kind kind, String name, long start, long end) {}

  private record Fault(Kind kind, String name, Runnable inject, Runnable repair) {}

  private final FaultCluster cluster;
  private final NamespaceNetwork network;
  private final NodeClocks clocks;
  private final Random random;
  private final List<Fault> round = new ArrayList<>();
  private int rounds;

  Nemesis(FaultCluster cluster, NamespaceNetwork network, NodeClocks clocks, long seed) {
    this.cluster = cluster;
    this.network = network;
    this.clocks = clocks;
    this.random = new Random(seed);
  }

  boolean hasInjectedEveryType() {
    return rounds > (round.isEmpty() ? 0 : 1);
  }

  /** Injects the next fault, and repairs it after ten seconds. */
  Period injectNext() {
    if (round.isEmpty()) {
      planRound();
    }
    Fault fault = round.remove(0);
    long start = System.nanoTime();
    fault.inject().run();
    FaultSession.repeatFor(FAULT_DURATION, () -> {});
    fault.repair().run();
    for (int zone = 1; zone <= ZONES; zone++) {
      for (ServerNode server : cluster.on(zone)) {
        assertThat(server.isAlive()).as("%s runs after: %s", server.name(), fault.name()).isTrue();
      }
    }
    return new Period(fault.kind(), fault.name(), start, System.nanoTime());
  }

  private void planRound() {
    rounds++;
    int isolated = anyZone();
    round.add(
        partition(
            "isolate " + FaultCluster.zone(isolated),
            () ->
                IntStream.rangeClosed(1, ZONES)
                    .filter(other -> other != isolated)
                    .forEach(other -> network.drop(isolated, other))));
    int from = anyZone();
    int to = from % ZONES + 1;
    round.add(
        partition(
            "cut %s ↔ %s".formatted(FaultCluster.zone(from), FaultCluster.zone(to)),
            () -> network.drop(from, to)));
    round.add(
        partition(
            "cut %s → %s".formatted(FaultCluster.zone(to), FaultCluster.zone(from)),
            () -> network.cut(to, from)));

    int paused = anyZone();
    round.add(pause("zone " + FaultCluster.zone(paused), cluster.on(paused)));
    ServerNode server = cluster.on(anyZone()).get(random.nextInt(3));
    round.add(pause(server.name(), List.of(server)));

    int killed = anyZone();
    round.add(kill("zone " + FaultCluster.zone(killed), cluster.on(killed)));
    ServerNode sql = cluster.sqlServers().get(anyZone() - 1);
    round.add(kill(sql.name(), List.of(sql)));

    // All clocks jump, so that the jump reaches the leader of PD. One jumps in the other direction.
    for (int sign : List.of(1, -1)) {
      int[] seconds = random.ints(ZONES, 5, 60).toArray();
      seconds[anyZone() - 1] *= -1;
      round.add(
          new Fault(
              Kind.CLOCK,
              "clocks %+d %+d %+d s"
                  .formatted(sign * seconds[0], sign * seconds[1], sign * seconds[2]),
              () -> shiftClocks(seconds, sign),
              () -> shiftClocks(seconds, 0)));
    }
    Collections.shuffle(round, random);
  }

  private void shiftClocks(int[] seconds, long factor) {
    for (int zone = 1; zone <= ZONES; zone++) {
      clocks.shift(zone, Duration.ofSeconds(factor * seconds[zone - 1]));
    }
  }

  private int anyZone() {
    return 1 + random.nextInt(ZONES);
  }

  private Fault partition(String name, Runnable inject) {
    return new Fault(Kind.PARTITION, name, inject, network::heal);
  }

  private static Fault pause(String name, List<ServerNode> servers) {
    return new Fault(
        Kind.PAUSE,
        "pause " + name,
        each(servers, ServerNode::pause),
        each(servers, ServerNode::resume));
  }

  private static Fault kill(String name, List<ServerNode> servers) {
    return new Fault(
        Kind.KILL,
        "kill " + name,
        each(servers, ServerNode::kill),
        each(servers, ServerNode::start));
  }

  private static Runnable each(List<ServerNode> servers, Consumer<ServerNode> action) {
    return () -> servers.forEach(action);
  }
}
