/**
 * Conversion between Spark's data model and that of the cluster's tables. {@code SparkTypes} maps
 * types and schemas in both directions, and {@code SparkValues} converts Spark's internal values to
 * the values that the client writes. {@code CatalystValues} converts them back. {@code
 * TableMapping} decides how Spark sees the columns that have MySQL's types.
 *
 * <p>Threading: stateless.
 */
@NullMarked
package io.arrowraft.spark.planner.types;

import org.jspecify.annotations.NullMarked;
