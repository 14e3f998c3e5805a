package io.arrowraft.pd.service;

/**
 * A placement driver member, as described to clients.
 *
 * @param id peer id in the placement driver's Raft group; 0 until the member is admitted
 * @param clientAddress {@code host:port} at which clients and other members reach it
 * @param zone empty if the member has none
 * @param priority leader priority; among caught-up members, the highest is preferred as leader
 * @param voter true for a voter, false for a learner that is still catching up
 * @param scheme URL scheme; {@code https} if TLS is enabled
 */
public record Member(
    String name,
    long id,
    String clientAddress,
    String zone,
    int priority,
    boolean voter,
    String scheme) {

  /** Returns the URL advertised to etcd and TiKV clients. */
  public String url() {
    return scheme + "://" + clientAddress;
  }
}
