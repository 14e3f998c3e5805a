package io.arrowraft.pd.service;

import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.pd.region.ReportOutcome;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles region heartbeat streams: receives reports from region leaders and responds with operator
 * commands.
 */
final class HeartbeatHandlers {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatHandlers.class);

  /** Maximum number of in-flight reports per stream. */
  private static final int REPORTS_IN_FLIGHT_MAX = 256;

  private final LeaderState leader;

  HeartbeatHandlers(LeaderState leader) {
    this.leader = leader;
  }

  void bind(PdRpcBindings bindings) {
    bindings.service().stream(
        RpcMethods.of(PDGrpc.getRegionHeartbeatMethod()),
        (commands, call) -> new Reports(commands, bindings.loop()));
  }

  /** The heartbeat stream of one store. */
  private final class Reports implements RpcReceiver<RegionHeartbeatRequest> {
    private final RpcStream<RegionHeartbeatResponse> commands;
    private final EventLoop loop;
    private long storeId;
    private boolean ended;

    Reports(RpcStream<RegionHeartbeatResponse> commands, EventLoop loop) {
      this.commands = commands;
      this.loop = loop;
      commands.request(REPORTS_IN_FLIGHT_MAX);
    }

    @Override
    public void onMessage(RegionHeartbeatRequest report) {
      loop.execute(() -> handle(report));
    }

    @Override
    public void onComplete() {
      loop.execute(
          () -> {
            if (!ended) {
              end();
              commands.complete();
            }
          });
    }

    @Override
    public void onError(RpcException failure) {
      loop.execute(this::end);
    }

    private void end() {
      ended = true;
      leader.heartbeatStreams().close(storeId, commands);
    }

    /**
     * Validates a region heartbeat, because its content is later served to every client that looks
     * up the region.
     */
    private static void validate(RegionHeartbeatRequest report) {
      RegionMetadataValidator.require(report.getRegion());
      int peers = report.getRegion().getPeersCount();
      if (report.getDownPeersCount() > peers || report.getPendingPeersCount() > peers) {
        throw new RpcException(
            RpcStatus.INVALID_ARGUMENT,
            "The heartbeat of region %d is inconsistent: it reports %d peers, but %d down and %d pending."
                .formatted(
                    report.getRegion().getId(),
                    peers,
                    report.getDownPeersCount(),
                    report.getPendingPeersCount()));
      }
    }

    private void handle(RegionHeartbeatRequest report) {
      if (ended) {
        return;
      }
      try {
        Headers.require(leader, report.getHeader());
        if (report.getRegion().getId() != 0) {
          validate(report);
        }
      } catch (RpcException rejected) {
        end();
        commands.fail(rejected);
        return;
      }
      commands.request(1);
      if (!leader.state().bootstrapped() || report.getRegion().getId() == 0) {
        return;
      }
      RegionInfo region = RegionInfo.of(report);
      if (region.leaderStore() != storeId) {
        leader.heartbeatStreams().close(storeId, commands);
        storeId = region.leaderStore();
      }
      // Register with every report. A late report on the store's previous stream may have replaced
      // this stream, which would then receive no commands and survive a leader change.
      leader.heartbeatStreams().open(storeId, commands);
      if (leader.onHeartbeat(region) instanceof ReportOutcome.Stale stale) {
        LOG.debug(
            "Ignored a stale region heartbeat: region={}, reason={}", region.id(), stale.reason());
      }
    }
  }
}
