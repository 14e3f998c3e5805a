package io.arrowraft.rpc.route;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cached addresses of the nodes that forward calls to each other: either all stores or all
 * placement driver members. Thread-safe.
 */
public final class ClusterNodes {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterNodes.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(2);

  private final String header;
  private final Supplier<CompletionStage<List<String>>> lookup;
  private final TimeSource time;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile List<String> addresses = List.of();
  private volatile Deadline expiry;

  private ClusterNodes(
      String header, Supplier<CompletionStage<List<String>>> lookup, TimeSource time) {
    this.header = header;
    this.lookup = lookup;
    this.time = time;
    this.expiry = Deadline.after(Duration.ZERO, time);
  }

  /** Returns the stores whose addresses {@code lookup} lists. */
  public static ClusterNodes stores(
      Supplier<CompletionStage<List<String>>> lookup, TimeSource time) {
    return new ClusterNodes("tikv-forwarded-host", lookup, time);
  }

  /** Returns the placement driver members whose addresses {@code lookup} lists. */
  public static ClusterNodes members(
      Supplier<CompletionStage<List<String>>> lookup, TimeSource time) {
    return new ClusterNodes("pd-forwarded-host", lookup, time);
  }

  /** Returns the request header that names the target of a forwarded call. */
  String header() {
    return header;
  }

  /**
   * Returns the last known addresses, and refreshes them in the background. It does not wait,
   * because the fault that requires forwarding may also delay the lookup.
   */
  public List<String> addresses() {
    if (expiry.isExpired(time) && refreshing.compareAndSet(false, true)) {
      lookup
          .get()
          .whenComplete(
              (found, failure) -> {
                if (failure == null) {
                  addresses = List.copyOf(found);
                } else {
                  LOG.debug("Failed to list the nodes of the cluster", Async.cause(failure));
                }
                expiry = Deadline.after(REFRESH_INTERVAL, time);
                refreshing.set(false);
              });
    }
    return addresses;
  }
}
