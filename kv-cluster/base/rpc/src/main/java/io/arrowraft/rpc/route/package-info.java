/**
 * Routes calls around failed links (decision record 0070). {@link
 * io.arrowraft.rpc.route.RoutedRpcClient} probes a node that stops responding, and sends its calls
 * through another node if that one still reaches it. {@link io.arrowraft.rpc.route.Forwarder} is
 * the server side.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A call is forwarded at most once, and only to a node of the cluster.
 *   <li>A forwarded call has the original caller's identity, and no higher role than either node
 *       assigns to that caller.
 *   <li>A forwarding node never resends a call. A failure behind it has an unknown outcome.
 *   <li>Only calls that their caller resends are aborted. Other calls run until their timeout.
 *   <li>Silence is counted in ticks of the caller's event loop, so a pause of the caller does not
 *       make a node unresponsive.
 * </ol>
 *
 * <p>Threading: all public classes are thread-safe. Routes change on the client's event loop.
 */
package io.arrowraft.rpc.route;
