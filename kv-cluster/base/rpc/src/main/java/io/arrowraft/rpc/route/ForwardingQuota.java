package io.arrowraft.rpc.route;

import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits the calls that a node is forwarding. All callers share its connection to a target, which
 * carries 1,024 calls, so each client host gets only a part. Thread-safe.
 */
final class ForwardingQuota {
  private static final Pattern PORT = Pattern.compile(":\\d+$");
  private static final int CALLS_PER_HOST_MAX = 256;

  /** Limits the requests that wait for a slow target. One host may use half. */
  private static final int REQUEST_BYTES_MAX = 64 << 20;

  private static final class Usage {
    int calls;
    long bytes;
  }

  private final Map<String, Usage> byHost = new HashMap<>();
  private long bytes;

  /**
   * Admits a call, and returns the action that must run once when it ends.
   *
   * @param requestBytes zero for a stream, whose messages are limited by flow control
   * @throws RpcException with status {@code UNAVAILABLE} if a limit is reached
   */
  synchronized Runnable acquire(RpcCall call, int requestBytes) {
    String host = PORT.matcher(call.peer()).replaceFirst("");
    Usage usage = byHost.getOrDefault(host, new Usage());
    if (usage.calls == CALLS_PER_HOST_MAX
        || usage.bytes + requestBytes > REQUEST_BYTES_MAX / 2
        || bytes + requestBytes > REQUEST_BYTES_MAX) {
      throw new RpcException(
          RpcStatus.UNAVAILABLE,
          "This node is already forwarding %d calls with %d MiB for this host, and %d MiB in total. Retry later."
              .formatted(usage.calls, usage.bytes >> 20, bytes >> 20));
    }
    add(host, 1, requestBytes);
    return () -> add(host, -1, -requestBytes);
  }

  private synchronized void add(String host, int calls, int requestBytes) {
    Usage usage = byHost.computeIfAbsent(host, absent -> new Usage());
    usage.calls += calls;
    usage.bytes += requestBytes;
    bytes += requestBytes;
    if (usage.calls == 0) {
      byHost.remove(host);
    }
  }
}
