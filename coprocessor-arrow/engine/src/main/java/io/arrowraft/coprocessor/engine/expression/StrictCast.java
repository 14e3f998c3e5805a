package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.table.DataType;

/** Returns values that were extracted from variants, and marks the failed casts as errors. */
final class StrictCast implements Evaluator {
  private final Evaluator values;
  private final Evaluator failures;
  private final Vector result;

  StrictCast(Evaluator values, Evaluator failures, DataType type, HeapAllocator memory) {
    this.values = values;
    this.failures = failures;
    this.result = Vector.of(type, memory);
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    Vector failed = failures.evaluate(batch);
    Vector cast = values.evaluate(batch);
    boolean noneFailed = failed.hasNulls;
    for (int row = 0; row < batch.count; row++) {
      noneFailed &= failed.nulls[row];
    }
    if (noneFailed) {
      return cast;
    }
    result.reset(batch.count);
    for (int row = 0; row < batch.count; row++) {
      if (failed.isNull(row)) {
        result.copyRow(row, cast, row);
      } else {
        result.markError(row, EvaluationError.INVALID_VARIANT_CAST);
      }
    }
    return result;
  }
}
