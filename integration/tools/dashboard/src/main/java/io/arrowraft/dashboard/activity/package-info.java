/**
 * The pages Queries and Slow requests. {@code arrowraft ctl query} and {@code ctl slow} print their
 * JSON forms.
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
