package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.LiteralVectors;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;

/** Evaluates a literal to a vector that is as long as the largest batch so far. */
final class Constant implements Evaluator {
  private final Expression.Literal literal;
  private final Vector vector;

  Constant(Expression.Literal literal, HeapAllocator memory) {
    this.literal = literal;
    vector = Vector.of(literal.type(), memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    if (vector.nulls.length < batch.count) {
      LiteralVectors.fill(vector, literal, batch.count);
    }
    return vector;
  }
}
