/**
 * Runs a cluster as operating system processes: their directories, ports and supervision.
 *
 * <ol>
 *   <li>A child process watches its standard input and stops when its parent exits.
 *   <li>Stores stop before the placement driver.
 *   <li>A child that exits after it became ready is restarted, at most once per second. A child
 *       that never became ready aborts the cluster's startup. A store that was removed from the
 *       cluster exits with {@link io.arrowraft.cli.process.FatalExit#STORE_REMOVED} and is not
 *       restarted.
 * </ol>
 */
package io.arrowraft.cli.process;
