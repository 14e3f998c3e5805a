package io.arrowraft.spark.access;

import io.arrowraft.spark.statistics.RangeSize;
import io.arrowraft.spark.statistics.TableStatistics;

/**
 * Estimate of the rows that pass a scan's conditions.
 *
 * @param size with all of their columns
 * @param statistics of the whole table
 * @param tableRows that it has now, for scaling those
 */
public record FilteredRows(RangeSize size, TableStatistics statistics, long tableRows) {}
