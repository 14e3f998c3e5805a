/**
 * Support for tests that use real time and other processes. Start with {@link
 * io.arrowraft.testkit.Program} and {@link io.arrowraft.testkit.Waiting}.
 *
 * <ol>
 *   <li>Every wait has a timeout.
 *   <li>A process writes to a file, so it never blocks on a full pipe, and its output is complete
 *       as soon as it has exited.
 *   <li>Conditions are evaluated on the calling thread.
 * </ol>
 */
@NullMarked
package io.arrowraft.testkit;

import org.jspecify.annotations.NullMarked;
