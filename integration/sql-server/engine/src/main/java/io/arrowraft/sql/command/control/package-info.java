/**
 * The commands that control sessions and the server: transactions, {@code SET}, {@code USE}, {@code
 * KILL}, {@code EXPLAIN}, {@code PREPARE}, table locks, table maintenance and the binlog.
 *
 * <p>Each class is named after its statement. {@code KillCommand} is a short example of one
 * command, and {@code TransactionCommands} of a visitor that creates the commands for a group of
 * statements.
 *
 * <p>Invariant: a {@code SET} statement validates all its assignments before it applies any.
 *
 * <p>Threading: a command runs on its session's thread.
 */
package io.arrowraft.sql.command.control;
