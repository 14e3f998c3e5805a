package io.arrowraft.pd.client;

import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link RegionHeartbeats} with one stream at a time, reconnecting when it breaks.
 * Confined to the client's event loop.
 */
final class ReconnectingHeartbeats implements RegionHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(ReconnectingHeartbeats.class);
  private static final RpcMethod<RegionHeartbeatRequest, RegionHeartbeatResponse> HEARTBEAT =
      RpcMethods.of(PDGrpc.getRegionHeartbeatMethod());
  private static final int COMMANDS_REQUESTED = 64;

  /**
   * Interval for checking the other members for a leader change, because the stream does not detect
   * a stalled leader.
   */
  private static final Duration LEADER_CHECK_INTERVAL = Duration.ofSeconds(2);

  private final RpcClient rpc;
  private final EventLoop loop;
  private final LeaderFinder finder;
  private final PdCalls calls;
  private final Listener listener;
  // The latest unsent heartbeat of each region.
  private final Map<Long, RegionHeartbeatRequest> unsent = new LinkedHashMap<>();
  private final Consumer<LeaderFinder.Leader> leaderListener = this::leaderChanged;
  private Connection connection;
  private boolean closed;

  ReconnectingHeartbeats(
      RpcClient rpc, EventLoop loop, LeaderFinder finder, PdCalls calls, Listener listener) {
    this.rpc = rpc;
    this.loop = loop;
    this.finder = finder;
    this.calls = calls;
    this.listener = listener;
    loop.execute(
        () -> {
          finder.addListener(leaderListener);
          connect(0);
          scheduleLeaderCheck();
        });
  }

  @Override
  public void report(RegionHeartbeatRequest report) {
    loop.execute(
        () -> {
          if (!closed) {
            unsent.put(report.getRegion().getId(), report);
            flush();
          }
        });
  }

  @Override
  public void close() {
    loop.run(
        () -> {
          closed = true;
          finder.removeListener(leaderListener);
          unsent.clear();
          if (connection != null) {
            connection.stream.fail(
                new RpcException(RpcStatus.CANCELLED, "the store closed the heartbeat stream"));
            connection = null;
          }
        });
  }

  private void connect(int attempt) {
    if (closed) {
      return;
    }
    calls
        .leader()
        .whenComplete(
            (leader, failure) -> {
              if (closed) {
                return;
              }
              if (failure != null) {
                if (Async.cause(failure) instanceof PdException e
                    && e.code() == PdException.Code.CLOSED) {
                  close();
                  return;
                }
                LOG.debug(
                    "Failed to find the placement driver leader for region heartbeats, retrying",
                    failure);
                reconnectLater(attempt);
                return;
              }
              try {
                connection = new Connection(leader, attempt);
              } catch (RpcException openFailure) {
                LOG.debug("Failed to open the region heartbeat stream, retrying", openFailure);
                reconnectLater(attempt);
                return;
              }
              listener.onConnected();
              flush();
            });
  }

  private void scheduleLeaderCheck() {
    loop.schedule(
        LEADER_CHECK_INTERVAL,
        () -> {
          if (!closed) {
            if (connection != null && finder.knowsOthers()) {
              // If the leader has changed, the finder notifies its listeners, including this one.
              finder.isReplaced(connection.leader);
            }
            scheduleLeaderCheck();
          }
        });
  }

  private void leaderChanged(LeaderFinder.Leader leader) {
    if (connection != null && !connection.leader.equals(leader)) {
      Connection ended = connection;
      ended.stream.fail(new RpcException(RpcStatus.CANCELLED, "the leader has changed"));
      broken(ended, "the leader has changed");
    }
  }

  private void reconnectLater(int attempt) {
    loop.schedule(calls.backoff(attempt), () -> connect(attempt + 1));
  }

  private void flush() {
    if (connection == null) {
      return;
    }
    Iterator<RegionHeartbeatRequest> reports = unsent.values().iterator();
    while (reports.hasNext() && connection.stream.isReady()) {
      RegionHeartbeatRequest report = reports.next();
      reports.remove();
      connection.stream.send(report.toBuilder().setHeader(connection.leader.header()).build());
    }
  }

  private void broken(Connection ended, String why) {
    if (connection != ended || closed) {
      return;
    }
    connection = null;
    finder.forget(ended.leader);
    LOG.atInfo()
        .addKeyValue("leader", ended.leader.address())
        .addKeyValue("reason", why)
        .log("The region heartbeat stream broke, reconnecting");
    reconnectLater(ended.receivedResponse ? 0 : ended.attempt);
  }

  /** One stream to one leader. */
  private final class Connection implements RpcReceiver<RegionHeartbeatResponse> {
    private final LeaderFinder.Leader leader;
    private final int attempt;
    private final RpcStream<RegionHeartbeatRequest> stream;
    private boolean receivedResponse;

    Connection(LeaderFinder.Leader leader, int attempt) {
      this.leader = leader;
      this.attempt = attempt;
      this.stream = rpc.open(leader.address(), HEARTBEAT, Duration.ZERO, this);
      stream.request(COMMANDS_REQUESTED);
    }

    @Override
    public void onMessage(RegionHeartbeatResponse command) {
      loop.execute(
          () -> {
            if (connection == this) {
              receivedResponse = true;
              stream.request(1);
              listener.onCommand(command);
            }
          });
    }

    @Override
    public void onComplete() {
      loop.execute(() -> broken(this, "the placement driver closed the stream"));
    }

    @Override
    public void onError(RpcException failure) {
      loop.execute(() -> broken(this, failure.getMessage()));
    }

    @Override
    public void onReady() {
      loop.execute(ReconnectingHeartbeats.this::flush);
    }
  }
}
