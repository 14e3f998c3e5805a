package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Common subexpression elimination for one step: each distinct call is evaluated once per batch.
 */
public final class CommonSubexpressions {
  private final Map<Call, Evaluator> calls = new HashMap<>();
  private final Map<Expression, CommonSubexpressions> byOperand = new LinkedHashMap<>();
  private long batchNumber;

  /** Invalidates the cached results. The step must call this before evaluating each batch. */
  public void nextBatch() {
    batchNumber++;
    byOperand.values().forEach(CommonSubexpressions::nextBatch);
  }

  /** Returns the calls in the bodies of the step's {@link UnaryFunction}s that have an operand. */
  CommonSubexpressions over(Expression operand) {
    return byOperand.computeIfAbsent(operand, absent -> new CommonSubexpressions());
  }

  Evaluator share(Call call, Function<Call, Evaluator> compiler) {
    Evaluator shared = calls.get(call);
    if (shared == null) {
      shared = new CachingEvaluator(compiler.apply(call));
      calls.put(call, shared);
    }
    return shared;
  }

  private final class CachingEvaluator implements Evaluator {
    private final Evaluator evaluator;
    private long computedFor = -1;
    private Vector result;

    CachingEvaluator(Evaluator evaluator) {
      this.evaluator = evaluator;
    }

    @Override
    public Vector evaluate(RowBatch batch) {
      if (computedFor != batchNumber) {
        result = evaluator.evaluate(batch);
        computedFor = batchNumber;
      }
      return result;
    }
  }
}
