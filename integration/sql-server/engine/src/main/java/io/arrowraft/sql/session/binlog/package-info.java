/**
 * The stored form of the binlog, which every SQL server reads. The module {@code
 * arrowraft-sql-binlog} writes and serves it.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>The bytes before {@link io.arrowraft.sql.session.binlog.BinlogState#end} contain exactly
 *       the commits up to the state's checkpoint, and never change. Readers ignore later chunks.
 *   <li>A chunk starts at every position that has been the end of the log.
 *   <li>An active log has at least one file. Files are purged oldest first.
 *   <li>A GTID or the name of a file is never reused.
 * </ol>
 *
 * <p>Threading: methods that read the cluster block the calling thread.
 */
package io.arrowraft.sql.session.binlog;
