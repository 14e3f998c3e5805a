/**
 * The routing table that maps keys to regions, built from the heartbeats of region leaders.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Regions in the tree never overlap. On a conflict the higher version wins, and on a tie the
 *       newer report.
 *   <li>A report is ignored if either part of its epoch is lower, or if its term is lower at the
 *       same epoch.
 *   <li>Lookups by key, by id and by store see the same regions.
 *   <li>No scheduler query scans all regions.
 * </ol>
 *
 * <p>Threading: confined to the placement driver's event loop.
 */
package io.arrowraft.pd.region;
