/**
 * The top level of a store: identity, cluster bootstrap, and the wiring of regions, services,
 * transport and heartbeats. Server processes, embedded clusters and the simulator all start a
 * {@link io.arrowraft.server.store.StoreNode}.
 *
 * <ol>
 *   <li>A data directory permanently belongs to one cluster and one store. Another cluster's
 *       directory is rejected before anything is written.
 *   <li>The first region is durable locally before it is reported to the placement driver. Only one
 *       is created, even if the request is repeated or two stores bootstrap concurrently.
 *   <li>A store starts listening before it registers its address with the placement driver, so
 *       clients are never directed to a closed port.
 *   <li>A stopped store no longer accesses its engines. The caller that opened them closes them.
 * </ol>
 *
 * <p>Threading: {@link io.arrowraft.server.store.StoreNode} may be used from any thread. Start and
 * stop run on one of the store's workers.
 */
package io.arrowraft.server.store;
