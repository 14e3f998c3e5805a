/**
 * Checkers that inspect each region in turn. They detect abandoned joint configurations, regions
 * that span a rule boundary, replicas that are missing, down, misplaced or surplus, and adjacent
 * regions that can be merged.
 *
 * <p>Threading: values and pure functions, used on the placement driver's event loop.
 */
package io.arrowraft.pd.schedule.check;
