/**
 * Reads stored tables: chooses between the primary key and the indexes, derives keys and ranges
 * from predicates and parameter values, and fetches and decodes rows.
 *
 * <ol>
 *   <li>A scan returns a superset of the rows that satisfy its {@code ScanHints}. The operators
 *       above it evaluate every predicate again, so a range may be too wide but never too narrow.
 *   <li>Paths are ranked when the plan is compiled, without statistics. Only if several indexes
 *       restrict different columns does a scan count their entries, in one round trip.
 *   <li>Ranges come from the connector's {@code TikvKeyRanges}. Complete unique keys of integers
 *       and strings are encoded directly.
 * </ol>
 *
 * <p>Reading order: {@code ScanHints}, {@code KeyCondition}, {@code KeyPath}, {@code PathRanking},
 * {@code TableScanOperator}, {@code PageFetcher}.
 *
 * <p>Threading: confined to the statement's thread, except for {@code StoredSizes}.
 */
package io.arrowraft.sql.execute.local.access;
