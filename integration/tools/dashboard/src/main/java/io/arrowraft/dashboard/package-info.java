/**
 * The web dashboard that the placement driver serves at {@code /dashboard}. {@link
 * io.arrowraft.dashboard.Dashboard} lists the pages; each page has its own package.
 *
 * <ol>
 *   <li>All state is confined to the dashboard's own event loop. The placement driver's loop only
 *       copies its state into an immutable {@code ClusterStatus}.
 *   <li>The dashboard only observes. A failure in it never stops the placement driver.
 *   <li>The size of a page and of each history is limited, regardless of the size of the cluster.
 * </ol>
 */
package io.arrowraft.dashboard;
