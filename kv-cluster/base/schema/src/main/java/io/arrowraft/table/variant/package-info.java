/**
 * The binary encoding of VARIANT values, which Spark and Parquet share: a <em>metadata</em> byte
 * string with a dictionary of field names, and a <em>value</em> byte string that refers to it.
 * Applications use {@code io.arrowraft.table.Variant} instead of this package.
 *
 * <p>Reading order: {@code VariantReader}, {@code VariantPath}, then {@code VariantParser} and
 * {@code VariantPrinter}, which convert from and to JSON.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Parsing, printing and path lookup give the same results as Spark's {@code parse_json},
 *       {@code to_json} and {@code variant_get}. {@code VariantDifferentialTest} in {@code e2e}
 *       compares them.
 *   <li>Malformed bytes cause a {@link io.arrowraft.table.variant.VariantException}. They never
 *       cause a read outside the value or unlimited recursion.
 * </ol>
 *
 * <p>Threading: {@code VariantPath} is immutable. Readers are confined to one thread.
 */
package io.arrowraft.table.variant;
