package io.arrowraft.spark.planner.scan;

/**
 * A planned runtime filter on the join keys of another scan.
 *
 * @param position position of the filtered column in the table
 */
public record JoinFilter(int position, JoinKeySource source) {}
