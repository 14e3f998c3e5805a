/**
 * Enforces the grants of SQL users on the requests of callers with the role client. This package
 * derives the keys that a request accesses, and a {@link
 * io.arrowraft.runtime.security.GrantAuthority} decides.
 *
 * <ol>
 *   <li>No handler receives a request of a client before the authority has permitted it. This also
 *       holds for each request of a batch and each message of a stream.
 *   <li>A request type that {@code RequestAccesses} does not list requires the ADMIN privilege.
 *   <li>A response reveals the keys of another transaction only if the user may read them.
 *   <li>If the authority cannot decide in time, the store reports that it is busy.
 *   <li>If grants are not enforced, no handler is wrapped.
 * </ol>
 *
 * <p>All classes are thread-safe.
 */
package io.arrowraft.server.grants;
