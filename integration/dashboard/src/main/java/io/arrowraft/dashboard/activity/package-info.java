/**
 * The pages Queries and Slow requests. The classes that merge and name the stores' responses also
 * serve {@code arrowraft ctl}, so that both show the same facts.
 *
 * <ol>
 *   <li>The stores omit keys and literals unless the request is on behalf of an administrator.
 *   <li>A cancellation is sent to every store, also to one that has not seen the query, and its
 *       result names each store that did not confirm it.
 * </ol>
 *
 * <p>Threading: the pages run on the dashboard's event loop. The other classes have no state.
 */
package io.arrowraft.dashboard.activity;
