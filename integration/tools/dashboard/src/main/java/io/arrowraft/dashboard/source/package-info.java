/**
 * The sources of the pages' data: the placement driver, the stores and the catalog.
 *
 * <ol>
 *   <li>Methods are called on the dashboard's event loop, and their futures complete on it.
 *   <li>A store or the catalog never fails a page and delays it only until a short deadline. The
 *       result is then an {@link io.arrowraft.dashboard.source.Observed} with the last known value.
 * </ol>
 */
package io.arrowraft.dashboard.source;
