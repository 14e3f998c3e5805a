package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.tree.query.ArithmeticOperator;
import io.arrowraft.sql.parser.tree.query.ComparisonOperator;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The spellings of the comparison and arithmetic operators, and the precedence of the latter. */
final class InfixOperators {
  private static final Map<String, ComparisonOperator> COMPARISONS =
      Stream.of(ComparisonOperator.values())
          .collect(Collectors.toUnmodifiableMap(ComparisonOperator::symbol, Function.identity()));
  private static final Map<String, ArithmeticOperator> ARITHMETIC =
      Stream.of(ArithmeticOperator.values())
          .collect(Collectors.toUnmodifiableMap(ArithmeticOperator::symbol, Function.identity()));

  private InfixOperators() {}

  static @Nullable ComparisonOperator comparison(Token token) {
    return token.is("!=") ? ComparisonOperator.NOT_EQUAL : COMPARISONS.get(token.keyword());
  }

  static @Nullable ArithmeticOperator arithmetic(Token token) {
    return token.is("MOD") ? ArithmeticOperator.REMAINDER : ARITHMETIC.get(token.keyword());
  }

  /** Returns a positive number, which is larger for an operator that binds more tightly. */
  static int precedence(ArithmeticOperator operator) {
    return switch (operator) {
      case BIT_OR -> 1;
      case BIT_AND -> 2;
      case SHIFT_LEFT, SHIFT_RIGHT -> 3;
      case ADD, SUBTRACT -> 4;
      case MULTIPLY, DIVIDE, INTEGER_DIVIDE, REMAINDER -> 5;
      case BIT_XOR -> 6;
    };
  }
}
