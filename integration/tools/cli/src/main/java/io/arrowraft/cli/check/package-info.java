/**
 * The {@code arrowraft check} command, which verifies a table's indexes against its rows and
 * repairs them.
 *
 * <ol>
 *   <li>A finding is only a hint for the repair, which reads the entry and the rows again and locks
 *       the rows in its own transaction. It conflicts with any concurrent change to them.
 *   <li>Rows are never changed.
 * </ol>
 *
 * <p>Threading: everything runs on the calling thread, and blocks.
 */
package io.arrowraft.cli.check;
