/**
 * Conversion between Spark's data model and that of the cluster's tables. {@code SparkTypes} maps
 * types and schemas in both directions, and {@code SparkValues} converts Spark's internal values to
 * the values that the client writes. {@code CatalystValues} converts them back.
 *
 * <p>Threading: stateless.
 */
package io.arrowraft.spark.shared.types;
