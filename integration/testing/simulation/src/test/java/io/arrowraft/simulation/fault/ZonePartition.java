package io.arrowraft.simulation.fault;

import io.arrowraft.simulation.cluster.SimulatedCluster;
import io.arrowraft.simulation.cluster.SimulatedMachine;
import io.arrowraft.simulation.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Partitions that drop packets silently, and after which every client still reaches a connected
 * majority of every Raft group.
 */
public enum ZonePartition {
  /** The link between two zones is down. The third zone reaches both. */
  LINK,
  /** The link between two zones is down in one direction. */
  ONE_WAY_LINK,
  /** The clients of all zones cannot reach the servers of one zone. */
  CLIENT_LINKS,
  /** A store and a placement driver member of one zone are cut off from all other machines. */
  ISOLATION;

  /**
   * Starts the partition. It spares the stores or the placement driver if they are too few to
   * survive it.
   *
   * @param zone the zone that becomes unreachable
   * @param other the zone at the other end of a failed link
   */
  public void begin(SimulatedCluster cluster, int zone, int other) {
    List<SimulatedMachine> stores = redundant(cluster.stores());
    List<SimulatedMachine> members = redundant(cluster.placement());
    List<SimulatedMachine> servers = Stream.concat(stores.stream(), members.stream()).toList();
    List<SimulatedMachine> all = new ArrayList<>(servers);
    all.addAll(cluster.clients());
    switch (this) {
      case LINK, ONE_WAY_LINK -> drop(cluster, in(cluster, all, zone), in(cluster, all, other));
      case CLIENT_LINKS -> drop(cluster, in(cluster, servers, zone), cluster.clients());
      case ISOLATION -> {
        for (List<SimulatedMachine> kind : List.of(stores, members)) {
          drop(cluster, in(cluster, kind, zone).stream().limit(1).toList(), cluster.machines());
        }
      }
    }
  }

  private void drop(
      SimulatedCluster cluster,
      List<SimulatedMachine> senders,
      List<? extends SimulatedMachine> receivers) {
    SimulatedNetwork network = cluster.world().network();
    for (SimulatedMachine sender : senders) {
      for (SimulatedMachine receiver : receivers) {
        network.drop(sender.node(), receiver.node());
        if (this != ONE_WAY_LINK) {
          network.drop(receiver.node(), sender.node());
        }
      }
    }
  }

  private static List<SimulatedMachine> redundant(List<SimulatedMachine> servers) {
    return servers.size() < SimulatedCluster.ZONES ? List.of() : servers;
  }

  private static List<SimulatedMachine> in(
      SimulatedCluster cluster, List<SimulatedMachine> machines, int zone) {
    return machines.stream().filter(machine -> cluster.zoneOf(machine) == zone).toList();
  }
}
