/**
 * Replicates a database of a MySQL or MariaDB server into a namespace.
 *
 * <ol>
 *   <li>At every timestamp, all visible tables have the rows and schemas that the source had at one
 *       position, which is committed with them.
 *   <li>A table that cannot follow the binlog is hidden before the position passes the change that
 *       it lacks. It is copied again, catches up while it is hidden, and then becomes visible.
 *   <li>After any failure, the work restarts from the committed records.
 * </ol>
 *
 * <p>Reading order: {@code Replicator}, {@code Follower}, {@code DdlReplay}, {@code
 * CopyCoordinator}, {@code Verification}. Decision record 0067 explains the design.
 *
 * <p>Threading: one thread follows the binlog and makes all commits. Only the package {@code copy}
 * works concurrently with it.
 */
package io.arrowraft.sql.replicate;
