package io.arrowraft.function.value;

import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Text;
import io.arrowraft.function.registry.FunctionLibrary;
import io.arrowraft.table.Variant;
import org.jspecify.annotations.Nullable;

/**
 * A prepared call that is evaluated on Java objects, for Catalyst and for stored expressions.
 * Confined to one thread at a time.
 *
 * <p>NULL is null. Other values are a {@code Boolean}; a {@code Long} for an integer, a DATE (in
 * days) or a timestamp (in microseconds); a {@code Double}, also for a FLOAT; a {@code BigDecimal};
 * a {@link Text}; a {@code byte[]}; or a {@link Variant}. An argument may also be a narrower {@code
 * Number}. The call may retain its arguments, so the caller must not modify them later.
 */
public final class ValueCall {
  private final RowFunction function;
  private final CallSignature signature;

  private ValueCall(RowFunction function, CallSignature signature) {
    this.function = function;
    this.signature = signature;
  }

  /**
   * Prepares a call.
   *
   * @throws EvaluationException if the function does not accept the types or the constants
   */
  public static ValueCall of(String name, CallSignature signature) {
    return FunctionLibrary.resolve(name, signature)
        .flatMap(function -> function.prepare(signature))
        .map(prepared -> new ValueCall(prepared, signature))
        .orElseThrow(
            () ->
                EvaluationError.INVALID_ARGUMENT.exception(
                    "The function %s cannot compute a %s from these arguments of the types %s.",
                    name, signature.resultType().sql(), signature.argumentTypes()));
  }

  /**
   * Returns the result for one row.
   *
   * @throws EvaluationException if the function fails
   */
  public @Nullable Object evaluate(CallEnvironment environment, @Nullable Object... values) {
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null && !function.acceptsNullAt(i)) {
        return null;
      }
    }
    ValueArguments arguments = new ValueArguments(signature, environment, values);
    ValueResult result = new ValueResult(arguments);
    function.apply(arguments, result);
    return result.value();
  }

  /** See {@link RowFunction#preparedBytes}. */
  public long preparedBytes() {
    return function.preparedBytes();
  }
}
