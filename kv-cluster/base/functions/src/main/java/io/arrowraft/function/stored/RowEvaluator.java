package io.arrowraft.function.stored;

import org.jspecify.annotations.Nullable;

/** A compiled node of an expression. Confined to one thread at a time. */
@FunctionalInterface
interface RowEvaluator {
  /** Returns a value in the representation of {@link io.arrowraft.function.value.ValueCall}. */
  @Nullable Object evaluate(RowEvaluation row);
}
