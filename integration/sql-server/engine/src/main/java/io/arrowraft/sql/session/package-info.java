/**
 * The state of sessions, transactions and running statements.
 *
 * <p>Other packages see {@code SessionState} and {@code StatementContext}. {@code ClientSession}
 * and {@code RunningStatement} implement them, and {@code SessionRegistry} creates both.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every statement has a deadline, and a cancellation ends every wait except that for a
 *       commit.
 *   <li>A statement is undone only when none of its writes is in progress. Otherwise the whole
 *       transaction is rolled back.
 *   <li>The GC safe point does not pass the snapshot of a transaction or a running statement.
 * </ol>
 *
 * <p>Threading: a session is confined to one thread at a time, apart from the methods that say
 * otherwise. The registry has one background thread.
 */
package io.arrowraft.sql.session;
