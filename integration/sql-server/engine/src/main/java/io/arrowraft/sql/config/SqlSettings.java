package io.arrowraft.sql.config;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.runtime.rpc.AddressMapping;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The settings of an SQL server. */
public final class SqlSettings {
  // The server.

  public static final Setting<List<String>> PD_ENDPOINTS =
      Setting.list("pd.endpoints", SharedDefaults.HOST + ":" + SharedDefaults.PD_PORT)
          .description("Addresses of the placement driver's members, as HOST:PORT.");

  public static final Setting<List<String>> ADDRESS_MAPPING =
      Setting.list("pd.address-mapping")
          .matching(
              "distinct pairs HOST:PORT=HOST:PORT or HOST=HOST", SqlSettings::isAddressMapping)
          .description(
              "For a cluster behind NAT: the address to connect to for each address that a node"
                  + " advertises, as ADVERTISED=REACHABLE.");

  public static final Setting<String> HOST =
      Setting.string("host", SharedDefaults.HOST).description("Address to listen on.");

  public static final Setting<Map<String, String>> LABELS =
      Setting.labels("labels")
          .description(
              "Labels that describe the server's location, such as zone=a. Scans and stale reads"
                  + " prefer the stores with the same label zone.");

  public static final Setting<String> CA_PATH = TlsSettings.caPath("security.ca-path");

  public static final Setting<Integer> STATUS_PORT =
      Setting.integer("status-port", 10_080)
          .range(0, 65_535)
          .description("HTTP port that serves /live, /ready, /metrics and /config.");

  public static final Setting<String> LOG_LEVEL =
      Setting.string("log.level", "warn")
          .oneOf("trace", "debug", "info", "warn", "error")
          .description("Minimum severity of the messages that are logged.");

  public static final Setting<Duration> WARM_UP_TIME =
      Setting.duration("warm-up-time", "10s")
          .range("0s", "10m")
          .description(
              "Longest time for which a starting server reads a few rows of an existing table, so that the JVM compiles its code before the ports open.");

  public static final Setting<Duration> SHUTDOWN_GRACE =
      Setting.duration("shutdown.grace-period", "10s")
          .range("0s", "10m")
          .description(
              "How long a stopping server reports that it is not ready but still accepts connections, so that load balancers notice. It is skipped if /ready has not been requested for a minute.");

  public static final Setting<Duration> DRAIN_TIMEOUT =
      Setting.duration("shutdown.drain-timeout", "30s")
          .range("0s", "24h")
          .description(
              "How long a stopping server waits, after the grace period, for statements and transactions to finish. It then rolls them back.");

  // Sessions.

  public static final Setting<Integer> SESSIONS_MAX =
      Setting.integer("sql.max-connections", 512)
          .range(1, 16_384)
          .description(
              "Maximum number of sessions, over both protocols. One more is reserved for a user with the ADMIN privilege.");

  public static final Setting<Integer> CONNECTION_BUDGET =
      Setting.integer(
              "sql.connection-budget",
              "twice sql.max-connections, at least 256",
              values -> Math.max(256, 2 * values.get(SESSIONS_MAX)))
          .range(1, 65_536)
          .description(
              "Maximum number of Flight SQL connections and of MySQL connections that have not logged in. A further one displaces a connection of the address that has the most.");

  public static final Setting<Duration> STATEMENT_TIMEOUT =
      Setting.duration("sql.statement-timeout", "1h")
          .range("0s", "24h")
          .description(
              "Default of the session variable max_execution_time: how long a query or DML"
                  + " statement may run, including the time to send its result. With 0s, and for"
                  + " DDL and imports, the limit is 24 hours.");

  public static final Setting<Duration> LOCK_WAIT_TIMEOUT =
      Setting.duration("sql.lock-wait-timeout", "50s")
          .range("1s", "24h")
          .description(
              "Default of the session variable innodb_lock_wait_timeout: how long a statement"
                  + " waits for a row lock.");

  public static final Setting<Duration> IDLE_TRANSACTION_TIMEOUT =
      Setting.duration("sql.idle-transaction-timeout", "1h")
          .range("1s", "24h")
          .description(
              "A session that runs no statement for this long while it has an open transaction is"
                  + " disconnected, which releases its locks and its snapshot.");

  public static final Setting<Duration> SLOW_LOG_THRESHOLD =
      Setting.duration("sql.slow-log-threshold", "1s")
          .range("0s", "24h")
          .description(
              "Default of the session variable long_query_time: a statement that takes longer is written to the log.");
  public static final Setting<Integer> STATEMENT_DIGESTS_MAX =
      Setting.integer("sql.max-statement-digests", 2_000)
          .range(1, 100_000)
          .description(
              "Maximum number of normalized statements with their own statistics. Each takes up to 12 KiB of heap.");
  public static final Setting<Long> HEAP =
      Setting.size(
              "memory.heap-size",
              "a quarter of the machine's memory, from 1 GiB to 8 GiB",
              values -> Math.min(8L << 30, Math.max(1L << 30, values.machine().memoryBytes() / 4)))
          .range("512MiB", "1TiB")
          .description("Maximum size of the Java heap.");

  public static final Setting<Long> DIRECT =
      Setting.size("memory.direct-size", "half of the heap", values -> values.get(HEAP) / 2)
          .range("128MiB", "1TiB")
          .description("Maximum direct memory, which holds network buffers and Arrow batches.");

  public static final Setting<Long> STATEMENTS_MEMORY =
      Setting.size("sql.total-memory-limit", "40% of the heap", values -> values.get(HEAP) / 5 * 2)
          .range("1MiB", "1TiB")
          .description(
              "Heap that all running statements together may use for buffered rows and computed values.");

  public static final Setting<Long> STATEMENT_MEMORY =
      Setting.size(
              "sql.statement-memory-limit",
              "half of sql.total-memory-limit",
              values -> values.get(STATEMENTS_MEMORY) / 2)
          .range("64KiB", "1TiB")
          .description("Heap that one statement may use for buffered rows and computed values.");

  // Planning.

  public static final Setting<Long> PLAN_CACHE_SIZE =
      Setting.size("sql.plan-cache-size", "64MiB")
          .description("Estimated heap for cached plans, which all sessions share.");

  // Execution.

  public static final Setting<Integer> CLIENT_SHARDS =
      Setting.integer(
              "sql.client-shards",
              "a third of the processors, at least 1",
              values -> Math.max(1, values.machine().processors() / 3))
          .range(1, 256)
          .description(
              "Number of event loops, each with its own connections to the stores, among which the sessions are divided.");

  public static final Setting<Integer> COMPILED_PLANS_MAX =
      Setting.integer("sql.max-compiled-plans", 512)
          .range(1, 1_000_000)
          .description("Maximum number of cached plans whose operators are kept for reuse.");

  public static final Setting<Integer> RECURSION_DEPTH_MAX =
      Setting.integer("sql.max-recursion-depth", 1_000)
          .range(1, Integer.MAX_VALUE)
          .description("Maximum number of levels of a recursive query that runs in the server.");

  // Writes.

  // Routing and Spark.

  public static final Setting<Integer> LOCAL_ROWS_MAX =
      Setting.integer("sql.route.max-local-rows", 5_000)
          .range(0, Integer.MAX_VALUE)
          .description(
              "A query that is estimated to read more rows than this is analytical, and runs in"
                  + " the coprocessors or on Spark.");

  public static final Setting<Integer> ANALYTICS_RUNNING_MAX =
      Setting.integer(
              "sql.analytics.max-running",
              "half of the processors, at least 2",
              values -> Math.max(2, values.machine().processors() / 2))
          .range(1, 1_024)
          .description("Maximum number of analytical queries that compute at the same time.");

  public static final Setting<Integer> ANALYTICS_QUEUED_MAX =
      Setting.integer("sql.analytics.max-queued", 64)
          .range(0, 16_384)
          .description(
              "Maximum number of analytical queries that wait to start. More are rejected.");

  public static final Setting<Integer> ANALYTICS_REGIONS =
      Setting.integer("sql.analytics.concurrent-regions", 8)
          .range(1, 256)
          .description(
              "Number of regions that one scan on the coprocessor route reads in parallel.");

  public static final Setting<Integer> ANALYTICS_THREADS =
      Setting.integer(
              "sql.analytics.threads",
              "the number of processors",
              values -> values.machine().processors())
          .range(1, 1_024)
          .description(
              "Maximum number of threads that join and aggregate the rows of one query on the coprocessor route. All queries share as many additional threads.");

  public static final Setting<Boolean> AUTO_STATISTICS =
      Setting.flag("sql.analytics.auto-statistics", true)
          .description(
              "Collect statistics in the background when an analytical query finds them missing or outdated.");

  public static final Setting<String> SPARK_MASTER =
      Setting.string("spark.master", "")
          .description(
              "URL of the Spark cluster for large queries, such as spark://HOST:7077. If it is"
                  + " empty, Spark runs inside the server on half of the processors.");

  public static final Setting<List<String>> SPARK_PROPERTIES =
      Setting.list("spark.properties")
          .matching(
              "Spark properties, such as spark.executor.memory=8g",
              all -> all.stream().allMatch(each -> each.startsWith("spark.") && each.contains("=")))
          .description("Spark properties as KEY=VALUE. They override spark.properties-file.");

  public static final Setting<String> SPARK_PROPERTIES_FILE =
      Setting.string("spark.properties-file", "")
          .description(
              "File with Spark properties in the format of spark-defaults.conf. Use it for secrets"
                  + " and for values that contain commas.");

  public static final Setting<Boolean> SPARK_EXTERNAL_ACCESS =
      Setting.flag("spark.allow-external-access", false)
          .description(
              "Let users with the ADMIN privilege run Spark statements that read files or load"
                  + " code. They can then do anything that the server's process can do.");

  // Accounts.

  public static final Setting<String> ROOT_PASSWORD_FILE =
      Setting.string("root-password-file", "")
          .description(
              "File whose first line becomes the password of the user root, if root has none when"
                  + " the server starts.");

  public static final Setting<Duration> ACCOUNTS_REFRESH_INTERVAL =
      Setting.duration("accounts.refresh-interval", "1s")
          .range("10ms", "1m")
          .description("How often the server checks for changed users and grants.");

  public static final Setting<Duration> ACCOUNTS_STALENESS_MAX =
      Setting.duration("accounts.max-staleness", "30s")
          .range("100ms", "1h")
          .description(
              "If the server cannot check for changed users and grants for this long, it rejects"
                  + " logins and statements that need a privilege.");

  public static final Setting<Integer> PASSWORD_ITERATIONS =
      Setting.integer("accounts.password-iterations", 600_000)
          .range(1_000, 10_000_000)
          .description("Number of PBKDF2-HMAC-SHA256 iterations for new passwords.");

  // TLS for the connections of SQL clients, over both protocols.

  public static final Setting<String> TLS_CERT_PATH =
      Setting.string("tls.cert-path", "")
          .description(
              "PEM file with the certificate chain that the server presents to SQL clients."
                  + " Enables TLS for the MySQL protocol and Flight SQL.");

  public static final Setting<String> TLS_KEY_PATH =
      Setting.string("tls.key-path", "")
          .description("PEM file with the private key of tls.cert-path, in PKCS #8.");

  public static final Setting<Boolean> REQUIRE_SECURE_TRANSPORT =
      Setting.flag("tls.require-secure-transport", false)
          .description("Reject SQL clients that do not use TLS.");

  // The MySQL protocol.

  public static final Setting<Integer> MYSQL_PORT =
      Setting.integer("port", 4000).range(0, 65_535).description("Port for the MySQL protocol.");

  public static final Setting<Long> MAX_ALLOWED_PACKET =
      Setting.size("mysql.max-allowed-packet", "64MiB")
          .range("1KiB", "1GiB")
          .description("Maximum size of a statement, or of the arguments of a prepared statement.");

  public static final Setting<Long> PACKET_MEMORY_MAX =
      Setting.size("mysql.max-packet-memory", "256MiB")
          .range("1MiB", "64GiB")
          .description(
              "Maximum memory for the large requests and prepared statements of all connections.");

  public static final Setting<Integer> PREPARED_STATEMENTS_MAX =
      Setting.integer("mysql.max-prepared-statements", 1_024)
          .range(1, 1_000_000)
          .description("Maximum number of prepared statements of one connection.");

  public static final Setting<Duration> HANDSHAKE_TIMEOUT =
      Setting.duration("mysql.handshake-timeout", "10s")
          .range("100ms", "10m")
          .description("Time in which a new connection must authenticate.");

  public static final Setting<Duration> WRITE_TIMEOUT =
      Setting.duration("mysql.write-timeout", "60s")
          .range("100ms", "24h")
          .description(
              "Closes a connection whose result or request makes no progress for this long.");

  // The binlog.

  public static final Setting<Boolean> BINLOG_WRITER =
      Setting.flag("binlog.writer", true)
          .description("Let this server become the one that writes the binlog.");

  public static final Setting<Duration> BINLOG_POLL_INTERVAL =
      Setting.duration("binlog.poll-interval", "200ms")
          .range("10ms", "2s")
          .description(
              "Interval at which the writer of the binlog queries the logged tables for changes.");

  public static final Setting<Duration> BINLOG_RETENTION =
      Setting.duration("binlog.retention", "168h")
          .range("1s", "87600h")
          .description("Retention period of a binlog file after it was closed.");

  public static final Setting<Long> BINLOG_FILE_SIZE =
      Setting.size("binlog.file-size", "128MiB")
          .range("4KiB", "1GiB")
          .description("Size at which the writer starts a new binlog file.");

  public static final Setting<Long> BINLOG_SORT_MEMORY =
      Setting.size("binlog.sort-memory", "64MiB")
          .range("64KiB", "64GiB")
          .description(
              "Heap for ordering the changes of the binlog. Larger transactions are sorted in temporary files.");

  // Flight SQL.

  public static final Setting<Integer> FLIGHT_PORT =
      Setting.integer("flight.port", 4001)
          .range(0, 65_535)
          .description("Port for Arrow Flight SQL.");

  public static final Setting<Duration> FLIGHT_IDLE_TIMEOUT =
      Setting.duration("flight.idle-timeout", "8h")
          .range("100ms", "720h")
          .description(
              "Closes a Flight SQL session that has received no call for this long, and rolls back"
                  + " its transaction.");

  public static final Setting<Duration> FLIGHT_TRANSFER_TIMEOUT =
      Setting.duration("flight.transfer-timeout", "10m")
          .range("100ms", "24h")
          .description(
              "Fails a statement whose client neither reads its result nor sends its data for this"
                  + " long.");

  public static final Setting<Long> FLIGHT_RESULT_BUFFER_MAX =
      Setting.size("flight.max-result-buffer", "64MiB")
          .range("1KiB", "64GiB")
          .description(
              "Maximum size of the unread results that a session keeps when it runs another"
                  + " statement.");

  public static final Setting<Long> FLIGHT_MESSAGE_MAX =
      Setting.size("flight.max-message-size", "128MiB")
          .range("1KiB", "1GiB")
          .description("Maximum size of a statement or an Arrow batch that a client sends.");

  public static final Setting<Long> FLIGHT_MEMORY_MAX =
      Setting.size("flight.max-memory", "1GiB")
          .range("1MiB", "1024GiB")
          .description("Maximum direct memory for the Arrow batches of all Flight SQL sessions.");

  // The catalog must be the last constant.

  public static final SettingCatalog CATALOG =
      SettingCatalog.of("an SQL server", SqlSettings.class, TlsSettings.class);

  private SqlSettings() {}

  private static boolean isAddressMapping(List<String> pairs) {
    try {
      return AddressMapping.parse(String.join(",", pairs)).entries().size() == pairs.size();
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  /** Returns the heap and direct memory limits with which the server's JVM should be started. */
  public static JvmSizes jvmSizes(Configuration settings) {
    return new JvmSizes(settings.get(HEAP), settings.get(DIRECT));
  }

  /** Returns the settings updated with the JVM's actual memory limits. */
  public static Configuration inJvm(Configuration settings, JvmSizes actual) {
    return actual.override(settings, HEAP, DIRECT);
  }

  /** Returns defaults that are the same on every machine, for tests and benchmarks. */
  public static Configuration fixed() {
    return CATALOG.defaults(MachineResources.REFERENCE);
  }
}
