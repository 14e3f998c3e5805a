/**
 * The command {@code arrowraft sql}, and the Flight SQL connection that it shares with other
 * commands.
 *
 * <p>Read {@code SqlConnection}, then {@code SqlShellCommand}, which runs scripts with {@code
 * StatementRunner} or starts the {@code InteractiveShell}.
 *
 * <p>No class of this package may load Spark or the SQL engine, because that would multiply the
 * startup time. Everything runs on the main thread, except for the cancellation of a statement.
 */
package io.arrowraft.cli.sql;
