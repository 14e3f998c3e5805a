/**
 * Sends the stored binlog to a consumer, such as a MySQL replica or Debezium. The protocol module
 * passes a {@code DumpRequest} and an {@code EventSink} to a {@code BinlogDump}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A consumer has no state in the cluster, so it can continue on any SQL server.
 *   <li>A dump fails at a gap, unless its consumer has skipped the gap's GTID.
 * </ol>
 *
 * <p>Threading: a dump runs on the thread of its connection.
 */
@NullMarked
package io.arrowraft.sql.binlog.dump;

import org.jspecify.annotations.NullMarked;
