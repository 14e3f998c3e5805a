package io.arrowraft.simulation.cluster;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.runtime.rpc.RpcClient;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Size and client settings of a simulated cluster.
 *
 * @param members number of placement driver members
 * @param requestTimeout timeout of a single client request
 * @param operationTimeout timeout of a client operation, including retries
 * @param lockTtl how long the locks of a crashed client remain valid
 * @param kinds commit and read modes of the clients
 * @param clientRpc wraps each client's RPC client; the identity unless a test injects a bug
 */
@RecordBuilder
public record ClusterOptions(
    int members,
    int stores,
    StoreTuning tuning,
    int clients,
    Duration requestTimeout,
    Duration operationTimeout,
    Duration lockTtl,
    SimulatedClientModes kinds,
    UnaryOperator<RpcClient> clientRpc)
    implements ClusterOptionsBuilder.With {
  /** Number of replicas per region. */
  static final int REPLICAS = 3;

  /** Returns options for three stores and three clients, with timeouts suited to short runs. */
  public static ClusterOptions defaults() {
    return new ClusterOptions(
        1,
        3,
        StoreTuning.defaults(),
        3,
        Duration.ofSeconds(2),
        Duration.ofSeconds(10),
        Duration.ofMillis(1_500),
        SimulatedClientModes.uniform(false),
        UnaryOperator.identity());
  }

  /** Chooses random options: usually three to five stores, and two to four clients. */
  public static ClusterOptions random(RandomGenerator random) {
    return new ClusterOptions(
        random(random, List.of(1, 1, 1, 3, 3, 3, 3, 3, 3, 5)),
        random(random, List.of(1, 3, 3, 3, 3, 3, 4, 4, 5, 5)),
        StoreTuning.random(random),
        random.nextInt(2, 5),
        Duration.ofMillis(random.nextInt(250, 3_000)),
        Duration.ofMillis(random.nextInt(6_000, 15_000)),
        Duration.ofMillis(random.nextInt(500, 3_000)),
        SimulatedClientModes.drawn(random),
        UnaryOperator.identity());
  }

  private static int random(RandomGenerator random, List<Integer> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  ClientOptions clientOptions(List<String> placementAddresses, int client) {
    return ClientOptions.of(String.join(",", placementAddresses))
        .withTimeouts(
            new Timeouts(requestTimeout, operationTimeout, Duration.ofSeconds(1), operationTimeout))
        .withCommits(kinds.of(kinds.commits(), client))
        .withReads(kinds.of(kinds.reads(), client))
        .withZone("z" + client % SimulatedCluster.ZONES)
        .withLostResponses(kinds.of(kinds.lostResponses(), client))
        .withLocks(new LockTimes(lockTtl, lockTtl.multipliedBy(4), lockTtl.multipliedBy(2)));
  }
}
