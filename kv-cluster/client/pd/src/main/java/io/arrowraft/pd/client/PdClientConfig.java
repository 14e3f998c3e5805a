package io.arrowraft.pd.client;

import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Configuration of a placement driver client.
 *
 * @param addresses {@code host:port} of one or more placement drivers
 * @param clusterId the expected cluster id; 0 accepts the first cluster that responds
 * @param connectTimeout timeout for the first contact
 * @param callTimeout timeout for a call, including retries
 * @param attemptTimeout timeout for a single attempt
 * @param backoffMin delay before the first retry; doubles with each retry
 * @param backoffMax maximum delay between retries
 * @param timestampWaitersMax maximum number of callers that may wait for a timestamp concurrently
 */
public record PdClientConfig(
    List<String> addresses,
    long clusterId,
    Duration connectTimeout,
    Duration callTimeout,
    Duration attemptTimeout,
    Duration backoffMin,
    Duration backoffMax,
    int timestampWaitersMax) {
  public PdClientConfig {
    if (addresses.isEmpty()) {
      throw new PdException(
          PdException.Code.REJECTED,
          "No placement driver address is configured. Specify host:port, such as 127.0.0.1:2379.");
    }
    addresses = addresses.stream().map(PdClientConfig::normalise).distinct().toList();
    if (backoffMin.isZero() || backoffMin.isNegative() || backoffMin.compareTo(backoffMax) > 0) {
      throw new IllegalArgumentException(
          "The minimum backoff must be positive and must not exceed the maximum: min="
              + Durations.format(backoffMin)
              + ", max="
              + Durations.format(backoffMax));
    }
    if (attemptTimeout.compareTo(callTimeout) > 0) {
      throw new IllegalArgumentException(
          "The attempt timeout must not exceed the call timeout: attempt="
              + Durations.format(attemptTimeout)
              + ", call="
              + Durations.format(callTimeout));
    }
    if (timestampWaitersMax < 1) {
      throw new IllegalArgumentException(
          "timestampWaitersMax must be at least 1, but is " + timestampWaitersMax);
    }
  }

  /**
   * Returns the defaults: timeouts of 10 s to connect, 20 s per call and 3 s per attempt, and a
   * backoff from 20 ms to 500 ms.
   */
  public static PdClientConfig defaults(List<String> addresses) {
    return new PdClientConfig(
        addresses,
        0,
        Duration.ofSeconds(10),
        Duration.ofSeconds(20),
        Duration.ofSeconds(3),
        Duration.ofMillis(20),
        Duration.ofMillis(500),
        100_000);
  }

  /**
   * Same as {@link #defaults(List)}, for comma-separated addresses: {@code host:port,host:port}.
   */
  public static PdClientConfig defaults(String addresses) {
    List<String> list = new ArrayList<>();
    for (String address : addresses.split(",")) {
      if (!address.isBlank()) {
        list.add(address.strip());
      }
    }
    return defaults(list);
  }

  /** Returns a copy that accepts only the cluster with the given id. */
  public PdClientConfig withClusterId(long id) {
    return new PdClientConfig(
        addresses,
        id,
        connectTimeout,
        callTimeout,
        attemptTimeout,
        backoffMin,
        backoffMax,
        timestampWaitersMax);
  }

  /** Returns a copy with the given connect, call and attempt timeouts. */
  public PdClientConfig withTimeouts(Duration connect, Duration call, Duration attempt) {
    return new PdClientConfig(
        addresses, clusterId, connect, call, attempt, backoffMin, backoffMax, timestampWaitersMax);
  }

  /**
   * Normalizes an address to {@code host:port}, removing the scheme and trailing slash that PD's
   * URLs may have.
   */
  static String normalise(String address) {
    String text = address.strip();
    int scheme = text.indexOf("://");
    if (scheme >= 0) {
      text = text.substring(scheme + 3);
    }
    if (text.endsWith("/")) {
      text = text.substring(0, text.length() - 1);
    }
    int colon = text.lastIndexOf(':');
    if (colon <= 0 || !isPort(text.substring(colon + 1))) {
      throw new PdException(
          PdException.Code.REJECTED,
          "Invalid placement driver address '"
              + address
              + "'. Specify host:port, such as 127.0.0.1:2379.");
    }
    return text;
  }

  private static boolean isPort(String text) {
    if (text.isEmpty() || text.length() > 5 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return false;
    }
    int port = Integer.parseInt(text);
    return port > 0 && port <= 65535;
  }
}
