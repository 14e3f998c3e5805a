package io.arrowraft.pd.settings;

import static io.arrowraft.config.MachineResources.fraction;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Relation;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.SettingSource;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.pd.tso.TimestampWindow;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.runtime.SharedDefaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The catalog of all placement driver settings. Per-member settings are declared here and take
 * effect at startup. Cluster-wide settings are declared in {@link ClusterSettings}.
 */
public final class PdSettings {
  private static final RaftGroupConfig RAFT = RaftGroupConfig.defaults();
  private static final TimestampWindow WINDOW = TimestampWindow.defaults();

  /** Memory limit of a member on a small machine and in a local cluster. */
  public static final long SMALL_MEMORY_BYTES = 384L << 20;

  public static final Setting<String> NAME =
      Setting.string("name", "pd-1")
          .matching("a non-empty name", name -> !name.isEmpty())
          .description("Name of this member, unique within the cluster.");

  public static final Setting<String> DATA_DIR =
      Setting.directory("data-dir")
          .description("Data directory of this member. It is created if it does not exist.");

  public static final Setting<String> HOST =
      Setting.string("host", SharedDefaults.HOST).description("Address to listen on.");

  public static final Setting<Integer> PORT =
      Setting.integer("port", SharedDefaults.PD_PORT)
          .range(0, 65_535)
          .description("Port for gRPC and HTTP, used by clients, stores and other members.");

  public static final Setting<String> ADVERTISE_HOST =
      Setting.string("advertise-host", "")
          .description(
              "Host name that clients and other members use to reach this member. If empty, host is"
                  + " used.");

  public static final Setting<String> INITIAL_CLUSTER =
      Setting.string("initial-cluster", "")
          .description(
              "All initial members of a new cluster, including this one, as NAME=HOST:PORT,... If"
                  + " neither this setting nor join is set, the member starts a single-member"
                  + " cluster.");

  public static final Setting<List<String>> JOIN =
      Setting.list("join")
          .description(
              "Addresses of existing members through which this member joins a running cluster.");

  public static final Setting<Map<String, String>> LABELS =
      Setting.labels("labels")
          .description(
              "Labels that describe the member's location, such as zone=a. Only zone is used.");

  public static final Setting<String> CA_PATH = TlsSettings.caPath("security.cacert-path");

  public static final Setting<String> LOG_LEVEL =
      Setting.string("log.level", "info")
          .oneOf("trace", "debug", "info", "warn", "error")
          .description(
              "Minimum severity of the messages that are logged. If this is not set, a server"
                  + " that logs to the terminal shows only warnings and errors.");

  /**
   * The Raft election timeout. The Raft tick interval does not scale with it, because timestamp
   * allocation depends on the leader lease, which heartbeats must renew in time.
   */
  public static final Setting<Duration> ELECTION_INTERVAL =
      Setting.duration(
              "election-interval", RAFT.tickInterval().multipliedBy(RAFT.raft().electionTicks()))
          .range("1s", "10s")
          .description(
              "Election timeout. A member starts an election if it receives no message from the"
                  + " leader for a random period between this value and twice this value.");

  public static final Setting<Duration> STARTUP_TIMEOUT =
      Setting.duration("startup-timeout", "30s")
          .range("1s", "8760h")
          .description(
              "How long a starting member waits for a leader before it exits. Raise it under a"
                  + " supervisor that delays restarts, so that the members run at the same time.");

  public static final Setting<Duration> TSO_SAVE_INTERVAL =
      Setting.duration("tso-save-interval", WINDOW.ahead())
          .range("1s", "1m")
          .description(
              "How far ahead of the clock the persisted upper limit for timestamps is set.");

  public static final Setting<Duration> TSO_UPDATE_INTERVAL =
      Setting.duration("tso-update-physical-interval", WINDOW.tick())
          .range("1ms", "250ms")
          .description(
              "Interval at which the physical part of timestamps is advanced to the current time.");

  public static final Setting<Integer> WAITERS =
      Setting.integer("pd-server.max-waiters", 100_000)
          .unit("requests")
          .range(1, 10_000_000)
          .description(
              "Maximum number of requests that may wait for timestamps, and separately for ids.");

  public static final Setting<Boolean> MANUAL_WAL_FLUSH =
      Setting.flag("pd-server.manual-wal-flush", false)
          .description(
              "Keep unsynced WAL data in the process, so that killing it has the effect of a power"
                  + " failure. Intended for crash tests.");

  public static final Setting<Long> MEMORY_LIMIT =
      Setting.size(
              "pd-server.server-memory-limit",
              "1/2 of the memory of the machine or container, and at least 384MiB",
              values ->
                  Math.max(SMALL_MEMORY_BYTES, fraction(values.machine().memoryBytes(), 1, 2)))
          .range("192MiB", "1PiB")
          .description(
              "Target memory usage of the member's process. The default sizes of the heap and of"
                  + " direct memory are derived from it.");

  public static final Setting<Long> HEAP =
      Setting.size(
              "pd-server.heap-size",
              "2/3 of pd-server.server-memory-limit, and at most 31GiB",
              values -> Math.min(31L << 30, fraction(values.get(MEMORY_LIMIT), 2, 3)))
          .range("128MiB", "1PiB")
          .description("Maximum heap size. The launcher passes it to the JVM as -Xmx.");

  public static final Setting<Long> DIRECT =
      Setting.size(
              "pd-server.direct-memory-size",
              "1/4 of pd-server.heap-size",
              values -> fraction(values.get(HEAP), 1, 4))
          .range("32MiB", "1PiB")
          .description(
              "Maximum memory for network buffers. The launcher passes it to the JVM as"
                  + " -XX:MaxDirectMemorySize.");

  public static final Setting<Long> BLOCK_CACHE =
      Setting.size("pd-server.block-cache-capacity", "16MiB")
          .range("8MiB", "1TiB")
          .description(
              "Size of RocksDB's block cache and write buffers. Requests are served from the heap,"
                  + " so a small cache is sufficient.");

  public static final Relation PARTS_FIT =
      new Relation(
          List.of(HEAP, DIRECT, BLOCK_CACHE, MEMORY_LIMIT),
          PdSettings::partsFit,
          "%s, %s and %s together exceed %s. Reduce one of them, or raise the limit.");

  public static final SettingCatalog CATALOG =
      SettingCatalog.of(
          "the placement driver",
          PdSettings.class,
          TlsSettings.class,
          ClusterSettings.class,
          QuotaSettings.class);

  private PdSettings() {}

  /** Returns defaults that are the same on every machine, for simulations, tests and benchmarks. */
  public static Configuration fixed() {
    return CATALOG.defaults(MachineResources.REFERENCE);
  }

  /** Returns the heap and direct memory limits with which a member's JVM should be started. */
  public static JvmSizes jvmSizes(Configuration settings) {
    return new JvmSizes(settings.get(HEAP), settings.get(DIRECT));
  }

  /** Returns the settings updated with the JVM's actual memory limits. */
  public static Configuration inJvm(Configuration settings, JvmSizes actual) {
    return actual.override(settings, HEAP, DIRECT);
  }

  /**
   * Returns whether the heap, direct memory and block cache together fit within the memory limit.
   * Sizes that came from JVM options are not counted, because the JVM may never use that much.
   */
  private static boolean partsFit(Configuration values) {
    long sum = values.get(BLOCK_CACHE);
    for (Setting<Long> part : List.of(HEAP, DIRECT)) {
      sum += values.source(part) == SettingSource.JVM ? 0 : values.get(part);
    }
    return values.source(MEMORY_LIMIT).compareTo(SettingSource.FILE) >= 0
        ? sum <= values.get(MEMORY_LIMIT)
        : sum <= Math.max(values.get(MEMORY_LIMIT), values.machine().memoryBytes());
  }
}
