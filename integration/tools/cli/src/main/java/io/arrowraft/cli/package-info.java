/**
 * The {@code arrowraft} command. Each subcommand is one class that thinly wraps {@code embedded},
 * {@code server.main} or {@code pd.main}.
 *
 * <ol>
 *   <li>Exit code 0 means success, 1 a failure that is explained on standard error, and 2 invalid
 *       arguments.
 *   <li>An error that the user can fix is reported in one line. A stack trace is printed only with
 *       {@code --debug}.
 * </ol>
 */
package io.arrowraft.cli;
