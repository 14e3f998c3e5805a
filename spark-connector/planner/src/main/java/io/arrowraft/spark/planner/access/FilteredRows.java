package io.arrowraft.spark.planner.access;

import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;

/**
 * Estimate of the rows that pass a scan's filters.
 *
 * @param size size of the rows, including all columns
 * @param statistics statistics of the whole table
 * @param tableRows current row count of the table, used to scale the statistics
 */
public record FilteredRows(RangeSize size, TableStatistics statistics, long tableRows) {}
