/**
 * TPC-H: its tables in a cluster and in Parquet, and its queries.
 *
 * <ol>
 *   <li>One scale gives the same rows every time, wherever they go.
 *   <li>Only {@link io.arrowraft.tpch.TpchParquet} needs Spark.
 * </ol>
 *
 * <p>Nothing here has state; loading blocks the thread that calls.
 */
package io.arrowraft.tpch;
