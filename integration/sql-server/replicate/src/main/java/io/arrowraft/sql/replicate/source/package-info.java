/**
 * The MySQL or MariaDB server that is replicated: its address, settings, binlog positions and
 * snapshots.
 *
 * <ol>
 *   <li>Nothing is written to the source. Its writers wait only while a snapshot is being opened.
 *   <li>A failure that a new connection may overcome is a {@code SourceException}. One that needs
 *       an administrator is a {@code ReplicationException}.
 *   <li>The password appears in no message and in no record.
 * </ol>
 *
 * <p>Threading: a {@code SourceServer} belongs to one thread at a time. The other classes are
 * thread-safe.
 */
package io.arrowraft.sql.replicate.source;
