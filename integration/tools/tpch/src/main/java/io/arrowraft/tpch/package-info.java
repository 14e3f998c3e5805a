/**
 * TPC-H support: loads the tables into a cluster or into Parquet files, and provides the 22
 * queries.
 *
 * <ol>
 *   <li>A scale factor always produces the same rows, regardless of the destination.
 *   <li>Only {@link io.arrowraft.tpch.TpchParquet} depends on Spark.
 * </ol>
 *
 * <p>Threading: all classes are stateless. Loading blocks the calling thread.
 */
package io.arrowraft.tpch;
