package io.arrowraft.server.settings;

import io.arrowraft.config.Setting;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.runtime.SharedDefaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Addresses, logging and request handling of a store. */
public final class ServerSettings {
  public static final Setting<String> ADDRESS =
      Setting.string("server.addr", SharedDefaults.HOST + ":" + SharedDefaults.STORE_PORT)
          .matching("host:port, such as 127.0.0.1:20160", ServerSettings::isAddress)
          .description("Address on which the store serves clients and other stores.");

  public static final Setting<String> ADVERTISE_HOST =
      Setting.string("server.advertise-host", "")
          .description(
              "Host name that clients and other stores use to reach this store. If empty, the host"
                  + " of server.addr is used.");

  public static final Setting<String> STATUS_ADDRESS =
      Setting.string("server.status-addr", SharedDefaults.HOST + ":" + SharedDefaults.STATUS_PORT)
          .matching(
              "host:port, such as 127.0.0.1:20180, or an empty string",
              address -> address.isEmpty() || isAddress(address))
          .description(
              "Address of the HTTP endpoints /metrics, /status, /config and /regions. If empty,"
                  + " they are disabled.");

  public static final Setting<Map<String, String>> LABELS =
      Setting.labels("server.labels")
          .description(
              "Labels that describe the store's location for replica placement, such as"
                  + " zone=a,host=h1.");

  public static final Setting<List<String>> PD_ENDPOINTS =
      Setting.list("pd.endpoints", SharedDefaults.PD_ADDRESS)
          .matching(
              "one or more host:port addresses, such as 127.0.0.1:2379",
              all -> !all.isEmpty() && all.stream().allMatch(ServerSettings::isAddress))
          .description("Addresses of the placement driver's members.");

  public static final Setting<String> CA_PATH = TlsSettings.caPath("security.ca-path");

  public static final Setting<Boolean> ENFORCE_GRANTS =
      Setting.flag("security.enforce-grants", false)
          .description(
              "Restrict each certificate with the role client to the grants of the SQL user with"
                  + " its common name. Requires TLS.");

  public static final Setting<Duration> GRANTS_STALENESS_MAX =
      Setting.duration("security.grants-max-staleness", "5s")
          .range("100ms", "5m")
          .description(
              "Longest time for which a store applies the grants that it has read, and thus the"
                  + " longest delay of REVOKE.");

  public static final Setting<String> LOG_LEVEL =
      Setting.string("log.level", "info")
          .oneOf("trace", "debug", "info", "warn", "error")
          .online()
          .description(
              "Minimum severity of the messages that are logged. If this is not set, a server"
                  + " that logs to the terminal shows only warnings and errors.");

  public static final Setting<Duration> SLOW_LOG_THRESHOLD =
      Setting.duration("slow-log-threshold", "1s")
          .range("1ms", "24h")
          .online()
          .description(
              "Latency above which a request is written to the slow log, with the time spent in"
                  + " each phase.");

  public static final Setting<Duration> REQUEST_TIMEOUT =
      Setting.duration("server.default-request-timeout", "1m")
          .range("1s", "24h")
          .description("Timeout for requests that do not specify a deadline.");

  public static final Setting<Duration> LOCK_WAIT_TIMEOUT =
      Setting.duration("pessimistic-txn.wait-for-lock-timeout", "1s")
          .range("1ms", "1m")
          .description(
              "Maximum time that a request waits for a pessimistic lock before the client has to"
                  + " retry.");

  public static final Setting<Integer> LOCK_WAITERS =
      Setting.integer("pessimistic-txn.max-waiters", 10_000)
          .unit("requests")
          .range(1, 1_000_000)
          .description(
              "Maximum number of requests that can wait for locks on this store at the same time.");

  public static final Setting<Long> IN_MEMORY_LOCKS =
      Setting.size("pessimistic-txn.in-memory-instance-size-limit", "32MiB")
          .range("0B", "1GiB")
          .description(
              "Memory for pessimistic locks that only the leader holds. Further locks are replicated through Raft, and with 0 all are.");

  public static final Setting<Duration> MAX_TS_DRIFT =
      Setting.duration("storage.max-ts.max-drift", "1m")
          .range("0s", "24h")
          .online()
          .description(
              "How far a request's timestamp may be ahead of the placement driver's clock before"
                  + " the request is rejected.");

  private ServerSettings() {}

  private static boolean isAddress(String address) {
    return address.matches("[^/\\s]+:\\d{1,5}") && port(address) <= 65_535;
  }

  /** Returns the host of a valid address. */
  public static String host(String address) {
    return address.substring(0, address.lastIndexOf(':'));
  }

  /** Returns the port of a valid address. */
  public static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }
}
