/**
 * Selects and implements the statements that have no plan.
 *
 * <p>{@link io.arrowraft.sql.command.StatementDispatcher} parses a statement once, and maps its
 * syntax tree to an {@code SqlCommand} from one of these packages:
 *
 * <ul>
 *   <li>{@code control}: transactions, {@code SET}, {@code USE}, {@code KILL}, {@code EXPLAIN},
 *       {@code PREPARE} and table locks.
 *   <li>{@code show}: {@code SHOW} and {@code DESCRIBE}.
 *   <li>{@code ddl}: schema changes.
 *   <li>{@code account}: users and grants.
 *   <li>{@code load}: {@code LOAD DATA}.
 * </ul>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Creating a command has no effect. It can reject a clause that is not supported, before any
 *       implicit commit. Privileges are checked when the command runs.
 *   <li>A {@code StatementDescription} contains no password.
 * </ol>
 *
 * <p>Threading: a dispatcher and its commands belong to the thread that runs the session's
 * statement.
 */
package io.arrowraft.sql.command;
