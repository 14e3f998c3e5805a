/**
 * Verifies a table's indexes against its rows, for {@code arrowraft check} and {@code CHECK TABLE}.
 *
 * <p>A check reads one snapshot, one page at a time: first every row with the entries that it
 * requires, then every entry with the row that it points to.
 *
 * <p>Threading: everything runs on the calling thread, and blocks.
 */
package io.arrowraft.catalog.check;
