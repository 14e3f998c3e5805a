package io.arrowraft.pd.member;

import io.arrowraft.pd.replication.GroupView;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.proto.pd.PingRequest;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.storage.engine.EngineException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a member whose data directory is an older copy. A member never loses a committed entry
 * that it has acknowledged, so the leader periodically records the last such entry of each member
 * in the replicated state. Before a member votes, it compares its log with what the others know.
 * Confined to the event loop.
 */
public final class AcknowledgedEntries {
  private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedEntries.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final LeaderState leader;
  private final MemberLog log;
  private final RpcClient client;

  public AcknowledgedEntries(LeaderState leader, MemberLog log, RpcClient client) {
    this.leader = leader;
    this.log = log;
    this.client = client;
  }

  /** Returns the highest committed index that a member is known to have acknowledged, or 0. */
  long of(long member) {
    long recorded = leader.state().settings().value(name(member)).map(Long::parseLong).orElse(0L);
    return Math.max(recorded, log.view().map(view -> view.acknowledgedBy(member)).orElse(0L));
  }

  /** Records the indexes in the replicated state, so that they outlast this leader. */
  void record(GroupView view) {
    Map<String, String> indexes = new TreeMap<>();
    for (long member : view.status().membership().peers()) {
      indexes.put(name(member), Long.toString(of(member)));
    }
    if (indexes.size() == 1) {
      return;
    }
    List<String> removed =
        leader.state().settings().under(StateCopies.ACKNOWLEDGED).keySet().stream()
            .filter(name -> !indexes.containsKey(name))
            .toList();
    leader
        .log()
        .propose(new PdCommand.ChangeSettings(indexes, removed))
        .exceptionally(
            failure -> {
              LOG.debug("Failed to record the acknowledged entries, will retry", failure);
              return null;
            });
  }

  /**
   * Fails with an {@link EngineException} if another member knows that this one has acknowledged
   * more than it has stored. Members that do not respond are ignored, because one member of a
   * stopped group must be the first to start.
   */
  public CompletableFuture<Void> requireStored(long self, long lastIndex) {
    return CompletableFuture.allOf(
        leader.state().members().stream()
            .filter(member -> member.getId() != self)
            .map(
                member ->
                    client
                        .call(
                            member.getAddress(),
                            MemberRpc.PING,
                            PingRequest.newBuilder().setCallerId(self).build(),
                            TIMEOUT)
                        .handle(
                            (response, failure) ->
                                failure == null ? response.getAcknowledgedIndex() : 0)
                        .thenAccept(acknowledged -> require(self, lastIndex, acknowledged)))
            .toArray(CompletableFuture<?>[]::new));
  }

  private static void require(long self, long lastIndex, long acknowledged) {
    if (lastIndex < acknowledged) {
      throw new EngineException(
          EngineException.Kind.DATA_LOST,
          ("PD member %s may have lost acknowledged writes or votes and must not rejoin the cluster:"
                  + " its data directory is an older copy whose log ends at entry %d, but the"
                  + " member has acknowledged entry %d")
              .formatted(Long.toUnsignedString(self), lastIndex, acknowledged));
    }
  }

  private static String name(long member) {
    return StateCopies.ACKNOWLEDGED + Long.toUnsignedString(member);
  }
}
