/**
 * The placement driver client, used by both clients and stores. It provides timestamps, ids,
 * routing, store metadata, and the scheduling commands sent to region leaders.
 *
 * <p>The entry point is {@link io.arrowraft.pd.client.PdClient}, which {@link
 * io.arrowraft.pd.client.RpcPdClient} implements over RPC.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every call completes within the configured timeout, with either a result or a {@link
 *       io.arrowraft.pd.client.PdException} that has a stable code.
 *   <li>Every retried request is safe to repeat. At worst, an id or a timestamp is left unused.
 *   <li>A client is bound to one cluster for its lifetime. A response from another cluster fails
 *       the call.
 *   <li>A timestamp is always allocated after the call that requested it. Concurrent callers share
 *       requests.
 *   <li>A broken heartbeat stream is reopened and the listener is notified, so that the store
 *       reports all its regions again.
 *   <li>If the leader does not respond to a call or stream for half a second, the client queries
 *       the other members. If they report a different leader, all calls and streams switch to it.
 *   <li>Keys are region keys and are passed through unchanged; the caller must encode them.
 * </ol>
 *
 * <p>Threading: methods may be called from any thread. State is confined to one event loop, on
 * which futures complete and listeners are called. Callbacks and listeners must not block.
 */
package io.arrowraft.pd.client;
