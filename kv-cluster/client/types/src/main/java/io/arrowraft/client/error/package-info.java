/**
 * The client's exceptions: six classes of failure, each of which callers handle differently.
 *
 * <ol>
 *   <li>Callers never need to parse messages. The exception class determines how to react, and
 *       {@link io.arrowraft.client.error.ErrorCode} identifies the cause.
 *   <li>A request that fails with {@link io.arrowraft.client.error.InvalidRequestException} has
 *       changed nothing and will fail again if retried.
 *   <li>Only after an {@link io.arrowraft.client.error.OutcomeUnknownException} is it uncertain
 *       whether a write took effect.
 * </ol>
 *
 * <p>Threading: all types are immutable.
 */
@NullMarked
package io.arrowraft.client.error;

import org.jspecify.annotations.NullMarked;
