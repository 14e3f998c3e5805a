package io.arrowraft.rpc.route;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Lets a caller that has other replicas to try stop waiting for a node that does not respond. */
public interface RouteMonitor {
  /** A monitor that never suspects a node. */
  RouteMonitor NONE =
      new RouteMonitor() {
        @Override
        public boolean isUnresponsive(String address) {
          return false;
        }

        @Override
        public void abortOnStall(String address, CompletableFuture<?> call) {}

        @Override
        public void abortAfterSilence(String address, CompletableFuture<?> call, Duration limit) {}
      };

  /** Returns whether the node currently responds to probes neither directly nor through another. */
  boolean isUnresponsive(String address);

  /**
   * Fails a call with an unknown outcome if its route stops responding. The call must be safe to
   * resend.
   */
  void abortOnStall(String address, CompletableFuture<?> call);

  /**
   * Fails a call with an unknown outcome once its route has carried no response, not even to a
   * probe, for {@code limit}. For calls that cannot be resent.
   */
  void abortAfterSilence(String address, CompletableFuture<?> call, Duration limit);
}
