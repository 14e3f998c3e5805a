package io.arrowraft.function.stored;

import static io.arrowraft.table.RowExpression.function;

import io.arrowraft.function.pattern.SparkRegex;
import io.arrowraft.function.text.CollationFunctions;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Applies the collations of columns to an expression that Spark or Java has declared: {@code name =
 * 'a'} compares sort keys. MySQL's dialect has done that with its own rules.
 */
record CollatedOperands(ExpressionBinder columns) {
  RowExpression rewrite(RowExpression expression) {
    RowExpression node = expression.mapOperands(this::rewrite);
    if (node instanceof RowExpression.FunctionCall call) {
      return switch (call.name()) {
        case "spark.instr", "spark.locate", "startswith", "endswith", "contains" ->
            ifCollated(call, collation -> call.mapOperands(operand -> folded(operand, collation)));
        case "like" -> ifCollated(call, collation -> like(call, collation));
        case "spark.rlike", SparkRegex.REGEXP_LIKE ->
            ifCollated(call, collation -> collation.ignoresCase() ? ignoringCase(call) : call);
        case "spark.greatest", "spark.least" ->
            ifCollated(call, collation -> extreme(call, collation));
        default -> call;
      };
    }
    return node instanceof RowExpression.Call call && call.operator().isComparison()
        ? ifCollated(
            call,
            collation ->
                call.mapOperands(
                    operand ->
                        function(
                            CollationFunctions.SORT_KEY,
                            DataType.BINARY,
                            operand,
                            collation.name())))
        : node;
  }

  private RowExpression ifCollated(RowExpression call, Function<Collation, RowExpression> change) {
    return collationOf(call.operands()).map(change).orElse(call);
  }

  /**
   * Returns the collation under which the operands are compared. It is that of the columns from
   * which they are computed, and a binary one takes precedence. An explicit cast removes the
   * collation.
   */
  private Optional<Collation> collationOf(List<RowExpression> operands) {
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

  private static RowExpression folded(RowExpression operand, Collation collation) {
    return ExpressionTypes.of(operand).equals(DataType.STRING)
        ? function(CollationFunctions.FOLD, DataType.STRING, operand, collation.name())
        : operand;
  }

  private static RowExpression like(RowExpression.FunctionCall call, Collation collation) {
    RowExpression pattern =
        function(
            CollationFunctions.FOLD_PATTERN,
            DataType.STRING,
            call.arguments().get(1),
            collation.name(),
            (int) '\\');
    return function(call.name(), call.type(), folded(call.arguments().get(0), collation), pattern);
  }

  private static RowExpression ignoringCase(RowExpression.FunctionCall match) {
    return match.arguments().get(1) instanceof RowExpression.Constant pattern
            && pattern.value().isPresent()
        ? function(
            match.name(), match.type(), match.arguments().get(0), "(?i)" + pattern.value().get())
        : match;
  }

  private static RowExpression extreme(RowExpression.FunctionCall call, Collation collation) {
    return new RowExpression.FunctionCall(
        call.name().replace("spark.", "collated_"),
        Stream.concat(Stream.of(RowExpression.value(collation.name())), call.arguments().stream())
            .toList(),
        call.type());
  }
}
