package io.arrowraft.table.evaluation;

import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Applies the collations of columns to the operators of stored expressions that compare strings.
 */
record CollatedOperands(ExpressionBinder columns) {
  /**
   * Returns the collation under which the operands are compared. It is that of the columns from
   * which they are computed, and a binary one takes precedence. An explicit cast removes the
   * collation.
   */
  Optional<Collation> collationOf(List<RowExpression> operands) {
    List<Optional<Collation>> found = operands.stream().flatMap(this::collations).toList();
    if (found.isEmpty() || found.contains(Optional.empty())) {
      return Optional.empty();
    } else if (found.contains(Optional.of(Collation.UTF8MB4_BIN))) {
      return Optional.of(Collation.UTF8MB4_BIN);
    }
    // Unicode takes precedence over latin1.
    List<Collation> unicode =
        found.stream()
            .map(Optional::get)
            .filter(each -> each != Collation.LATIN1_SWEDISH_CI)
            .distinct()
            .toList();
    if (unicode.size() > 1) {
      throw new SchemaException(
          "A stored expression compares columns with different collations. Give them the same one, or use CAST(... AS STRING) to compare bytes.");
    }
    return unicode.isEmpty() ? found.get(0) : Optional.of(unicode.get(0));
  }

  private Stream<Optional<Collation>> collations(RowExpression value) {
    if (!ExpressionTypes.of(value).equals(DataType.STRING)
        || value instanceof RowExpression.Conversion) {
      return Stream.empty();
    }
    return value instanceof RowExpression.Reference column
        ? Stream.of(TextType.collationOf(columns.target(column).orElseThrow().declared()))
        : value.operands().stream().flatMap(this::collations);
  }

  /**
   * Returns the call on values that can be compared as bytes, or empty if no collation affects it.
   */
  Optional<CompiledExpression> compile(
      RowExpression.Call call,
      CompiledExpression[] operands,
      BiFunction<RowExpression.Call, CompiledExpression[], CompiledExpression> binary) {
    Collation collation = collationOf(call.arguments()).orElse(null);
    if (collation == null) {
      return Optional.empty();
    }
    return Optional.ofNullable(
        switch (call.operator()) {
          case EQUAL, NULL_SAFE_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, IN ->
              binary.apply(call, mapped(operands, collation::sortKey));
          case INSTR, STARTS_WITH, ENDS_WITH, CONTAINS ->
              binary.apply(call, mapped(operands, collation::fold));
          case LIKE ->
              binary.apply(
                  withPattern(call, pattern -> collation.foldPattern(pattern, '\\')),
                  mapped(operands, collation::fold));
          case RLIKE ->
              collation.ignoresCase()
                  ? binary.apply(withPattern(call, pattern -> "(?i)" + pattern), operands)
                  : null;
          case GREATEST, LEAST ->
              extreme(operands, collation, call.operator() == RowOperator.GREATEST);
          default -> null;
        });
  }

  private static RowExpression.Call withPattern(
      RowExpression.Call call, UnaryOperator<String> change) {
    String pattern =
        (String) ((RowExpression.Constant) call.arguments().get(1)).value().orElseThrow();
    return new RowExpression.Call(
        call.operator(),
        List.of(call.arguments().get(0), RowExpression.value(change.apply(pattern))));
  }

  private static CompiledExpression[] mapped(
      CompiledExpression[] operands, Function<String, Object> function) {
    return Stream.of(operands)
        .<CompiledExpression>map(
            operand ->
                (row, context) ->
                    operand.evaluate(row, context) instanceof String text
                        ? function.apply(text)
                        : null)
        .toArray(CompiledExpression[]::new);
  }

  private static CompiledExpression extreme(
      CompiledExpression[] operands, Collation collation, boolean greatest) {
    Comparator<String> order = Comparator.comparing(collation::sortKey, Arrays::compareUnsigned);
    return (row, context) ->
        Stream.of(operands)
            .map(operand -> (String) operand.evaluate(row, context))
            .filter(Objects::nonNull)
            .max(greatest ? order : order.reversed())
            .orElse(null);
  }
}
