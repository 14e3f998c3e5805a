package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** A compiled expression. The returned vector is valid until the next evaluation. */
@FunctionalInterface
public interface Evaluator {
  Vector evaluate(RowBatch batch);
}
