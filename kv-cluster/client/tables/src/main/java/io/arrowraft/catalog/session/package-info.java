/**
 * The state that an SQL session keeps in the cluster, and that must not outlive the session.
 *
 * <ol>
 *   <li>Leases and locks are committed records, so they survive the crash of a store, and hold back
 *       no garbage collection.
 *   <li>A lock is held while the lease that it names exists. Another client deletes a lease only
 *       after it has expired, and a deleted lease cannot be renewed.
 *   <li>A transaction that is fenced by a lease commits before that lease expires, and therefore
 *       before another session acquires one of its locks. No local clock takes part.
 * </ol>
 *
 * <p>Threading: all classes are thread-safe.
 */
package io.arrowraft.catalog.session;
