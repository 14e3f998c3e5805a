/**
 * Collects table statistics with coprocessor plans, without a Spark job. {@code AnalyzedColumns}
 * selects the columns, and {@code StatisticsCollector} reads them.
 *
 * <p>Invariant: the memory of a collection does not grow with the table.
 *
 * <p>Threading: a collection blocks the calling thread, and an interrupt cancels it.
 */
@NullMarked
package io.arrowraft.spark.planner.statistics.analyze;

import org.jspecify.annotations.NullMarked;
