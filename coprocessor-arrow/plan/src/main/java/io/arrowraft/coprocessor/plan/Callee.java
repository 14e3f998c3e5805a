package io.arrowraft.coprocessor.plan;

import io.arrowraft.table.DataType;
import java.util.List;

/** The operator or the library function that an {@link Expression.Call} evaluates. */
public sealed interface Callee permits ScalarFunction, LibraryCallee {
  /** Returns the SQL name or operator symbol. */
  String symbol();

  /** Returns whether a call with these arguments and this result type is valid. */
  boolean accepts(List<Expression> arguments, DataType result);

  default boolean isComparison() {
    return false;
  }
}
