/**
 * The placement driver tracks region locations, schedules replicas, and allocates timestamps and
 * ids.
 *
 * <p>{@link io.arrowraft.pd.PlacementDriver} assembles one member from its dependencies. Durable
 * data is kept in the replicated state ({@link io.arrowraft.pd.state}). Everything else ({@link
 * io.arrowraft.pd.region}, {@link io.arrowraft.pd.store}, {@link io.arrowraft.pd.schedule}) is
 * rebuilt from heartbeats when a member becomes leader.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A member acts only while it is the leader, holds the lease, and has applied an entry of its
 *       own term.
 *   <li>The cluster id is generated randomly at the first start and never changes.
 *   <li>After a restart, routing information is available immediately from the persisted records.
 *       Region leaders become known when the stores reconnect.
 * </ol>
 *
 * <p>Threading: one event loop owns all state of a member. The replicated log may use other loops
 * internally, but delivers its results on that loop.
 */
package io.arrowraft.pd;
