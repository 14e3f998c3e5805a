/**
 * Serves the etcd gRPC services on the placement driver's client port, along with {@code
 * MetaStorage}, which newer TiKV clients use to access the same keys.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>As in etcd, every member accepts requests. Requests that need the leader are forwarded to
 *       it. During an election, they wait and are retried if a retry is safe.
 *   <li>A watch is served by the member that received it, from that member's applied state. No
 *       event is duplicated or skipped. A watcher that falls behind the retained history receives a
 *       compaction error.
 *   <li>Leases expire on the leader's clock and are revoked through the log. A new leader resets
 *       each lease to its full TTL.
 *   <li>Errors use etcd's status codes and messages, because clients match on them.
 *   <li>Resource use is limited by {@link io.arrowraft.pd.etcd.rpc.EtcdLimits}.
 * </ol>
 *
 * <p>Threading: handlers are invoked on any thread and switch to the placement driver's event loop.
 */
package io.arrowraft.pd.etcd.rpc;
