/**
 * The production implementation of {@link io.arrowraft.runtime}, using real threads and system
 * clocks.
 *
 * <ol>
 *   <li>Every thread is named, and every uncaught exception reaches the fault handler.
 *   <li>Closing a factory waits a limited time for its threads to stop, and logs any that did not.
 * </ol>
 */
package io.arrowraft.runtime.threads;
