/**
 * The statements that act on sessions instead of tables: transaction control, {@code SET}, {@code
 * USE}, {@code KILL}, {@code EXPLAIN} and {@code SHOW WARNINGS}.
 *
 * <p>{@code SessionCommands} recognizes them. {@code PlannedStatements} runs everything that has a
 * plan, including the expressions of these statements.
 *
 * <p>Invariant: a {@code SET} statement validates all its assignments before it applies any.
 *
 * <p>Threading: a command runs on its session's thread.
 */
package io.arrowraft.sql.command.control;
