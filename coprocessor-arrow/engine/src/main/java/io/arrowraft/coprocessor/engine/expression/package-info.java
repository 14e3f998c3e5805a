/**
 * Expressions compiled to kernels over vectors. A kernel runs over all rows of a batch and keeps an
 * error with its row; the step that uses the value raises it.
 */
package io.arrowraft.coprocessor.engine.expression;
