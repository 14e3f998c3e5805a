/**
 * Functions on dates, timestamps, times and intervals.
 *
 * <ol>
 *   <li>A DATE is a number of days since 1970, in the proleptic Gregorian calendar. A TIMESTAMP (an
 *       <em>instant</em>) and a TIMESTAMP_NTZ (a <em>datetime</em>, or local time) are microseconds
 *       since 1970. MySQL's TIME and a day-time interval are signed microseconds, and a year-month
 *       interval is a number of months.
 *   <li>A function that depends on a time zone receives it as an argument: see {@link
 *       io.arrowraft.function.time.Zone}.
 *   <li>Spark's functions treat MySQL's zero date as 0000-01-01, and so do most of MySQL's. If the
 *       result must be NULL, the caller applies {@code null_if_zero} to the argument.
 *   <li>A function that cannot fail wraps around at the ends of a timestamp's range of 292,000
 *       years. The planner does not push it down for values that may be so large.
 * </ol>
 *
 * <p>Threading: a zone contains a cache and belongs to one thread. Patterns are immutable.
 */
@NullMarked
package io.arrowraft.function.time;

import org.jspecify.annotations.NullMarked;
