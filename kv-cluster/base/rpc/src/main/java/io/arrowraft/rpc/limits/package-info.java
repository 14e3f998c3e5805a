/**
 * Enforces the request limits that the {@code .proto} files declare (see {@code
 * arrowraft/limits.proto}).
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>No handler receives a message that exceeds a declared limit. Every node binds its services
 *       through {@link io.arrowraft.rpc.limits.RequestLimits#guard}, independently of the
 *       transport, so gRPC and the simulator run the same check.
 *   <li>Every string, bytes, repeated, map and integer field that a request can contain declares a
 *       limit. {@code DeclaredLimitsTest} fails otherwise.
 *   <li>A rejected request has no effect.
 * </ol>
 *
 * <p>All classes are thread-safe.
 */
package io.arrowraft.rpc.limits;
