/**
 * The heat map: traffic by time and key range, with reads, writes and analytical scans apart.
 * {@code HeatHistory} collects the stores' traffic, {@code HeatRange} merges key ranges, and {@code
 * HeatMapPage} lays them out.
 *
 * <ol>
 *   <li>The size of the history and of the page does not depend on the number of regions.
 *   <li>Merging preserves the totals, and keeps tables and indexes apart unless they outnumber the
 *       ranges.
 * </ol>
 *
 * <p>Threading: the history and the page are confined to the dashboard's event loop.
 */
package io.arrowraft.dashboard.heat;
