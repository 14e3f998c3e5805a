package io.arrowraft.cli.recover;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.main.OfflineStore;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Deletes one replica from the data directory of a stopped store. */
@Command(
    name = "tombstone",
    mixinStandardHelpOptions = true,
    description =
        "Delete one region's replica from the data directory of a stopped store. The placement"
            + " driver must confirm that the region does not depend on this replica.")
final class RecoverTombstoneCommand implements Runnable {
  @Parameters(paramLabel = "REGION", description = "ID of the region.")
  private long regionId;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      description = "Data directory of the store.")
  private Path data;

  @Option(
      names = "--force",
      description =
          "Skip the safety checks, and do not contact the placement driver. This can delete the"
              + " last copy of the region's data.")
  private boolean force;

  @Mixin private PlacementEndpoints pd;
  @Spec private CommandSpec spec;

  @Override
  public void run() {
    try (OfflineStore store = OfflineStore.writable(data)) {
      RegionState replica = store.replica(regionId);
      Optional<String> objection = force ? Optional.empty() : objection(store, replica);
      if (objection.isPresent()) {
        throw new IllegalStateException(
            "The replica of region %d was not deleted: %s. To delete it regardless, pass --force."
                .formatted(regionId, objection.get()));
      }
      store.tombstone(regionId);
      PrintWriter out = spec.commandLine().getOut();
      out.printf(
          "Deleted peer %1$d of region %2$d from store %3$d. To have it replaced now, run"
              + " `arrowraft ctl operator add remove-peer %2$d %3$d`.%n",
          replica.getPeerId(), regionId, store.ident().getStoreId());
      out.flush();
    }
  }

  private Optional<String> objection(OfflineStore store, RegionState replica) {
    if (replica.getPhase() == RegionPhase.MERGING || !store.mergingInto(regionId).isEmpty()) {
      return Optional.of("it takes part in a merge that this store has not completed");
    }
    long clusterId = pd.get("/members").at("/header/cluster_id").asLong();
    if (clusterId != store.ident().getClusterId()) {
      return Optional.of(
          "the store belongs to cluster %d, but --pd serves cluster %d"
              .formatted(store.ident().getClusterId(), clusterId));
    }
    return objection(replica, pd.get("/region/id/" + regionId), this::isUp);
  }

  private boolean isUp(long storeId) {
    return pd.get("/store/" + storeId).at("/store/state_name").asText().equals("Up");
  }

  /**
   * Returns why the region may depend on a replica.
   *
   * @param region the region as the placement driver knows it
   */
  static Optional<String> objection(RegionState replica, JsonNode region, LongPredicate isUp) {
    if (region.isNull()) {
      return Optional.of("the placement driver does not know the region");
    }
    if (region.at("/epoch/conf_ver").asLong() < replica.getRegion().getRegionEpoch().getConfVer()) {
      return Optional.of("the replica has a newer membership than the placement driver");
    }
    long leader = region.at("/leader/id").asLong();
    if (leader == 0 || leader == replica.getPeerId()) {
      return Optional.of("no other replica has reported itself as the leader");
    }
    Set<Long> unhealthy = new TreeSet<>(List.of(replica.getPeerId()));
    region.path("down_peers").forEach(down -> unhealthy.add(down.at("/peer/id").asLong()));
    region.path("pending_peers").forEach(peer -> unhealthy.add(peer.path("id").asLong()));
    int voters = 0;
    int healthy = 0;
    for (JsonNode peer : region.path("peers")) {
      int role = peer.path("role").asInt();
      if (role == PeerRole.Voter_VALUE) {
        voters++;
        if (!unhealthy.contains(peer.path("id").asLong())
            && isUp.test(peer.path("store_id").asLong())) {
          healthy++;
        }
      } else if (role != PeerRole.Learner_VALUE) {
        return Optional.of("its membership is changing");
      }
    }
    return healthy > voters / 2
        ? Optional.empty()
        : Optional.of("only %d of its %d voters are healthy without it".formatted(healthy, voters));
  }
}
