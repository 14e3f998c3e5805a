/**
 * Hash aggregation: keys become words, a table numbers the groups, and accumulators add up by group
 * number.
 */
package io.arrowraft.coprocessor.engine.aggregate;
