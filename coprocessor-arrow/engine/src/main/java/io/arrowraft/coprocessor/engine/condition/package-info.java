/**
 * Predicate evaluation in the scan. A condition is evaluated on chunk statistics or dictionary
 * entries where possible, and otherwise row by row. These optimizations never suppress an error
 * that row-by-row evaluation would raise.
 */
package io.arrowraft.coprocessor.engine.condition;
