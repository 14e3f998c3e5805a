/**
 * Collects the activity of all SQL servers and the lock waits of all stores, for the system tables
 * and the dashboard. Read {@code ActivityCollector}, and then {@code ClusterActivity}.
 *
 * <ol>
 *   <li>A collection never fails and has a deadline. Each missing source becomes a warning.
 *   <li>The result is not a snapshot: each source reports its state at a slightly different time.
 *   <li>The only user data in a result are the locked keys. Callers apply the viewer's privileges.
 * </ol>
 *
 * <p>Threading: all classes are thread-safe.
 */
package io.arrowraft.catalog.activity;
