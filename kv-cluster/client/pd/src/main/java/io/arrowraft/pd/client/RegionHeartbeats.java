package io.arrowraft.pd.client;

import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;

/**
 * A store's region heartbeat stream. It sends region heartbeats to the placement driver, receives
 * scheduling commands, and reconnects automatically.
 */
public interface RegionHeartbeats extends AutoCloseable {

  /** Receives the stream's events. Called on the client's event loop. */
  interface Listener {
    /**
     * Called when the stream is opened or reopened. The placement driver may have no region state,
     * so the store must report every region that it leads.
     */
    void onConnected();

    /**
     * Called with a scheduling command from the placement driver. The command is obsolete if the
     * region's epoch has changed.
     */
    void onCommand(RegionHeartbeatResponse command);
  }

  /**
   * Sends a region heartbeat. While the stream is busy or disconnected, only the latest heartbeat
   * of each region is kept. The request header is set automatically.
   */
  void report(RegionHeartbeatRequest report);

  @Override
  void close();
}
