/**
 * The quickstart. It starts an in-process cluster, loads TPC-H through the transactional client,
 * runs four queries through Spark, and sums account balances during concurrent transfers. Query
 * results are compared with the same data in Parquet. {@code up --demo} loads the same tables.
 *
 * <ol>
 *   <li>The reference rows come from the generator and never pass through the connector.
 *   <li>The quickstart succeeds only if all results match and the stores' counters show that
 *       filters and aggregates were pushed down.
 * </ol>
 */
package io.arrowraft.cli.quickstart;
