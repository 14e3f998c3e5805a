/**
 * Fuzzes a running cluster through every RPC method and HTTP route, then restarts it.
 *
 * <ol>
 *   <li>Every request starts as a valid one, from {@code rpc-seeds.txt} or {@code http-seeds.txt}.
 *       Random requests would fail the first check and never reach the code that stores them.
 *   <li>Every method and route has a seed, and each seed succeeds before and after its mutations
 *       and after the restart.
 *   <li>Mutations are derived from the descriptors and the declared limits, so a new field is
 *       fuzzed without a change here.
 *   <li>Requests that are allowed to destroy data are kept away from the test's own data by {@link
 *       io.arrowraft.embedded.fuzz.FuzzExclusions}, or go to a spare placement driver.
 * </ol>
 */
package io.arrowraft.embedded.fuzz;
