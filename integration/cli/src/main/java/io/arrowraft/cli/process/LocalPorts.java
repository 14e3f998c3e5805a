package io.arrowraft.cli.process;

import io.arrowraft.runtime.SharedDefaults;

/**
 * The first port of each kind of process in a local cluster; further processes have those that
 * follow.
 *
 * @param pd of the placement drivers
 * @param store of the stores
 * @param status of the stores' status endpoints
 */
public record LocalPorts(int pd, int store, int status) {
  /** The ports that operators of such clusters know. */
  private static final LocalPorts USUAL =
      new LocalPorts(SharedDefaults.PD_PORT, SharedDefaults.STORE_PORT, SharedDefaults.STATUS_PORT);

  /** Above room for five placement drivers, and for sixteen stores. */
  private static final int STORE_DISTANCE = 10;

  private static final int STATUS_DISTANCE = 20;

  /**
   * Chooses what was not given: the usual ports beside the usual placement driver, else ports near
   * it, so that clusters whose placement drivers are apart never meet.
   *
   * @param store null: to be chosen
   * @param status null: to be chosen
   */
  public static LocalPorts of(int pd, Integer store, Integer status) {
    int chosen = pd == USUAL.pd() ? USUAL.store() : pd + STORE_DISTANCE;
    int first = store == null ? chosen : store;
    return new LocalPorts(pd, first, status == null ? first + STATUS_DISTANCE : status);
  }
}
