package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** A compiled expression. The vector it returns is good until it is asked again. */
@FunctionalInterface
public interface Evaluator {
  Vector evaluate(RowBatch batch);
}
