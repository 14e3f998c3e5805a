package io.arrowraft.cli.process;

import io.arrowraft.runtime.SharedDefaults;

/**
 * The first port of each kind of process in a local cluster. Additional processes use consecutive
 * ports.
 *
 * @param pd the first placement driver port
 * @param store the first store port
 * @param status the first port of the stores' status endpoints
 */
public record LocalPorts(int pd, int store, int status) {
  /** The conventional default ports. */
  private static final LocalPorts DEFAULTS =
      new LocalPorts(SharedDefaults.PD_PORT, SharedDefaults.STORE_PORT, SharedDefaults.STATUS_PORT);

  /**
   * Offset of the first store port from the first placement driver port. The offsets leave space
   * for five placement drivers and sixteen stores.
   */
  private static final int STORE_DISTANCE = 10;

  private static final int STATUS_DISTANCE = 20;

  /**
   * Fills in unspecified ports. With the default placement driver port, the other ports also have
   * their defaults. Otherwise they are derived from the placement driver port, so that clusters
   * whose placement driver ports are far enough apart never conflict.
   *
   * @param store the first store port, or null to derive it
   * @param status the first status port, or null to derive it
   */
  public static LocalPorts of(int pd, Integer store, Integer status) {
    int chosen = pd == DEFAULTS.pd() ? DEFAULTS.store() : pd + STORE_DISTANCE;
    int first = store == null ? chosen : store;
    return new LocalPorts(pd, first, status == null ? first + STATUS_DISTANCE : status);
  }
}
