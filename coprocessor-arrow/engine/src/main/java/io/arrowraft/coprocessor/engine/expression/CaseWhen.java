package io.arrowraft.coprocessor.engine.expression;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Evaluates CASE and IF, returning the value of the first true condition. Errors in conditions and
 * values that a row does not reach are ignored. A string result is encoded if the value of each
 * branch is a literal or is encoded.
 */
final class CaseWhen implements Evaluator {
  private final HeapAllocator memory;
  private final List<Evaluator> conditionEvaluators = new ArrayList<>();
  private final List<Evaluator> valueEvaluators;
  private final LongVector[] conditions;

  /** The value of each branch. The last branch is ELSE, and has no condition. */
  private final Vector[] values;

  private final Vector result;

  /** Null unless the result is a string. */
  private final BranchDictionary dictionary;

  private int[] branchOf = new int[0];

  /**
   * @param call has pairs of a condition and a value, followed by an optional ELSE value
   */
  CaseWhen(Call call, ExpressionCompiler compiler) {
    memory = compiler.memory();
    List<Expression> arguments = call.arguments();
    List<Expression> branches = new ArrayList<>();
    for (int i = 0; i + 1 < arguments.size(); i += 2) {
      conditionEvaluators.add(compiler.compile(arguments.get(i)));
      branches.add(arguments.get(i + 1));
    }
    boolean hasElse = arguments.size() % 2 == 1;
    branches.add(hasElse ? arguments.get(arguments.size() - 1) : Literal.nullOf(call.type()));
    valueEvaluators = compiler.compileAll(branches);
    conditions = new LongVector[conditionEvaluators.size()];
    values = new Vector[branches.size()];
    result = Vector.of(call.type(), memory);
    dictionary =
        result instanceof BytesVector ? new BranchDictionary(branches, call.type(), memory) : null;
  }

  @Override
  public Vector evaluate(RowBatch batch) {
    int count = batch.count;
    Arrays.setAll(conditions, i -> (LongVector) conditionEvaluators.get(i).evaluate(batch));
    Arrays.setAll(values, i -> valueEvaluators.get(i).evaluate(batch));
    result.reset(count);
    if (anyHasErrorsOrWarnings(conditions) || anyHasErrorsOrWarnings(values)) {
      for (int row = 0; row < count; row++) {
        chooseWithErrorsAndWarnings(row);
      }
      return result;
    }
    chooseBranches(count);
    if (result instanceof BytesVector strings && dictionary.canEncode(values)) {
      dictionary.encode(values, branchOf, count, strings);
    } else if (result instanceof LongVector numbers
        && Arrays.stream(values).noneMatch(value -> ((LongVector) value).wide)) {
      selectLongs(numbers, count);
    } else {
      for (int row = 0; row < count; row++) {
        result.copyRow(row, values[branchOf[row]], row);
      }
    }
    return result;
  }

  private static boolean anyHasErrorsOrWarnings(Vector[] vectors) {
    return Arrays.stream(vectors).anyMatch(Vector::hasErrorsOrWarnings);
  }

  /** Fills {@link #branchOf} without jumps: a condition is 1 if true, and 0 if false or NULL. */
  private void chooseBranches(int count) {
    if (branchOf.length < count) {
      branchOf = memory.resize(branchOf, result.nulls.length);
    }
    Arrays.fill(branchOf, 0, count, conditions.length);
    for (int branch = conditions.length - 1; branch >= 0; branch--) {
      long[] holds = conditions[branch].values;
      for (int row = 0; row < count; row++) {
        branchOf[row] += (branch - branchOf[row]) * (int) holds[row];
      }
    }
  }

  private void selectLongs(LongVector target, int count) {
    boolean hasNulls = false;
    for (int row = 0; row < count; row++) {
      LongVector value = (LongVector) values[branchOf[row]];
      target.values[row] = value.values[row];
      target.nulls[row] = value.nulls[row];
      hasNulls |= value.nulls[row];
    }
    target.hasNulls = hasNulls;
  }

  private void chooseWithErrorsAndWarnings(int row) {
    int branch = 0;
    for (; branch < conditions.length; branch++) {
      LongVector condition = conditions[branch];
      if (!StrictOperands.inherit(result, condition, row)) {
        return;
      }
      if (condition.values[row] != 0) {
        break;
      }
    }
    result.copyRow(row, values[branch], row);
  }
}
