/**
 * Reads the source's binlog as a sequence of transactions.
 *
 * <ol>
 *   <li>A connection is never resumed. After any failure, the caller opens a new one at the last
 *       position that it has committed, so no transaction is skipped.
 *   <li>An event that may change rows is returned, or is an error. It is never ignored.
 *   <li>Rows are decoded only on request, so the tables that are not replicated cannot cause
 *       errors.
 *   <li>Memory use is limited to a queue and the largest event, whatever the size of a transaction.
 * </ol>
 *
 * <p>Reading order: {@code SourceEvent}, {@code SourceLog}, {@code EventConnection}, {@code
 * RowImages}.
 *
 * <p>Threading: each connection has a thread that only receives bytes. All other code runs on the
 * caller's thread.
 */
package io.arrowraft.sql.replicate.binlog;
