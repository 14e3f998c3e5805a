/**
 * Records what the server's statements do, and reports it to the other servers and the dashboard.
 * Read {@code StatementTrace}, {@code StatementStatistics} and {@code ServerActivity}.
 *
 * <ol>
 *   <li>Nothing that is recorded, logged or reported contains a literal or a password.
 *   <li>Memory is limited by the number of entries. Statements without an entry count in the
 *       overflow entry.
 *   <li>Recording a known statement takes no lock, except once in ten seconds, and builds no text.
 * </ol>
 *
 * <p>Threading: a trace belongs to its statement's thread, and the other classes are thread-safe.
 */
package io.arrowraft.sql.session.activity;
