package io.arrowraft.spark.planner.options;

import java.time.Duration;

/**
 * Durations for which a query's service safe point protects its timestamp from garbage collection.
 *
 * @param atMost limit while the query runs; zero disables the safe point
 * @param idle limit after the query ends, while the application can still rerun its plan; zero
 *     disables this
 * @param orphaned time to live after the driver has died; the driver renews the safe point three
 *     times per period
 */
public record HoldTimes(Duration atMost, Duration idle, Duration orphaned) {}
