package io.arrowraft.server.split;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.region.LoadCounts;
import io.arrowraft.server.replica.ReplicaTraffic;
import io.arrowraft.server.split.RegionSplitter.Splittable;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits regions under sustained load. Request keys are sampled from the first hot interval on.
 * After enough consecutive hot intervals, the samples determine the split key. Tables that share a
 * region are separated first, and at a lower load. Called on the regions' loops.
 */
final class LoadSplits {
  private static final Logger LOG = LoggerFactory.getLogger(LoadSplits.class);

  private final LoadSplitConfig config;
  private final RegionSplitter splits;
  private final int roundsWanted;

  LoadSplits(LoadSplitConfig config, RegionSplitter splits) {
    this.config = config;
    this.splits = splits;
    this.roundsWanted =
        (int) Math.max(1, config.sustained().toNanos() / config.interval().toNanos());
  }

  /**
   * Evaluates a region's load over one measurement interval.
   *
   * @param seconds the length of the interval
   */
  void observe(Splittable peer, LoadCounts round, double seconds) {
    if (!config.isOn()) {
      return;
    }
    ReplicaTraffic traffic = peer.traffic();
    boolean leads = peer.isServing() && peer.isLeader();
    double requestsPerSecond = (round.reads() + round.writes()) / seconds;
    boolean hot =
        leads
            && (config.isHot(round.reads() / seconds, round.bytesRead() / seconds)
                || config.isHot(round.writes() / seconds, round.bytesWritten() / seconds));
    boolean busy =
        leads && config.isBusy(requestsPerSecond) && TableSplitPoints.isShared(peer.region());
    boolean wasSampling = traffic.hotRounds() > 0 || traffic.busyRounds() > 0;
    traffic.hotRounds(hot ? traffic.hotRounds() + 1 : 0);
    traffic.busyRounds(busy ? traffic.busyRounds() + 1 : 0);
    // Wait one extra interval, because sampling starts only after the first one.
    if (traffic.hotRounds() > roundsWanted || traffic.busyRounds() > 2 * roundsWanted) {
      divide(peer, traffic, requestsPerSecond);
    } else if (traffic.hotRounds() == 1 || (busy && !wasSampling)) {
      traffic.load().startSampling();
    } else if (wasSampling && !hot && !busy) {
      traffic.load().stopSampling();
    }
  }

  private void divide(Splittable peer, ReplicaTraffic traffic, double requestsPerSecond) {
    List<KeyRange> samples = traffic.load().samples();
    List<byte[]> keys =
        traffic.busyRounds() > 0
            ? TableSplitPoints.choose(
                peer.region(), samples, config.tableRequestsPerSecond() / requestsPerSecond)
            : List.of();
    if (keys.isEmpty() && traffic.hotRounds() > roundsWanted) {
      keys = LoadSplitPoint.choose(peer.region(), samples).stream().toList();
      LOG.atInfo()
          .addKeyValue("region", peer.regionId())
          .addKeyValue("samples", samples.size())
          .addKeyValue("divisible", !keys.isEmpty())
          .log("Region is under sustained load; evaluated a load-based split");
    }
    traffic.hotRounds(0);
    traffic.busyRounds(0);
    traffic.load().stopSampling();
    if (!keys.isEmpty()) {
      splits.splitOwn(peer, keys);
    }
  }
}
