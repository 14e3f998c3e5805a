/**
 * The {@code arrowraft ctl} command, with which administrators query and control the placement
 * driver over HTTP on its client port.
 *
 * <ol>
 *   <li>Output is a human-readable table by default. For scripts, {@code --json} prints the
 *       placement driver's response, unchanged except for line breaks.
 *   <li>Every error names the address and a remedy. After an error, nothing is printed on standard
 *       output.
 *   <li>While the placement driver has no leader, queries are retried for ten seconds and changes
 *       wait for a leader. A notice is printed on standard error.
 *   <li>A command that changes the cluster is a noun followed by a verb ({@code store delete 4}). A
 *       noun alone is read-only.
 * </ol>
 */
package io.arrowraft.cli.ctl;
