/**
 * Compiles expressions to vectorized kernels. A kernel runs over all rows of a batch and records
 * errors per row. The step that uses a value raises its error.
 */
package io.arrowraft.coprocessor.engine.expression;
