/**
 * Maps Java records to the rows of a table.
 *
 * <ol>
 *   <li>A mapping belongs to one schema version. Creating it reports every mismatch at once.
 *   <li>A conversion is exact or it fails; no value is rounded, truncated or dropped.
 *   <li>A write keeps the stored columns and struct fields that the record class omits, or fails.
 * </ol>
 *
 * <p>Reading order: {@code RowMapping}, {@code RecordRows}, {@code RecordBinding}, {@code
 * Converters}.
 *
 * <p>Threading: mappings are immutable. They run application code, so only application threads use
 * them.
 */
package io.arrowraft.client.internal.mapping;
