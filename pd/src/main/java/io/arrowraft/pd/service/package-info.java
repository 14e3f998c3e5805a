/**
 * Implements the {@code pdpb.PD} gRPC service on the leader's state.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A follower serves GetMembers and rejects all other requests with UNAVAILABLE.
 *   <li>A request for another cluster is rejected with FAILED_PRECONDITION and has no effect.
 *   <li>Changes are committed to the replicated log before the response is sent. Region reports are
 *       the exception, because region leaders resend them.
 *   <li>A timestamp stream responds to each request exactly once and in order, and completes after
 *       the client has closed its side.
 *   <li>Every stream limits its number of outstanding messages.
 * </ol>
 *
 * <p>Threading: handlers are invoked on any thread and switch to the placement driver's event loop,
 * which owns all state.
 */
package io.arrowraft.pd.service;
