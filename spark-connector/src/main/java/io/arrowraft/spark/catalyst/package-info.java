/**
 * What the connector's rules and strategies share to work on Spark's plans from Java, in every
 * version of Spark that it supports.
 *
 * <p>Threading: nothing here keeps anything of a query.
 */
package io.arrowraft.spark.catalyst;
