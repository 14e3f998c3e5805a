package io.arrowraft.spark.planner.join;

import java.util.OptionalDouble;

/**
 * The values of a column in its whole table, before any filter. For {@code orders.customer_id},
 * these might be 5,000 distinct values in 80,000 rows.
 *
 * @param distinctValues empty if the column is not a key and has no statistics
 */
record ColumnDomain(OptionalDouble distinctValues, double tableRows) {}
