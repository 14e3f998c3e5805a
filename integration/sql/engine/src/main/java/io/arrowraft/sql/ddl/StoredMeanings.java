package io.arrowraft.sql.ddl;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionSql;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.Substring;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Rejects the arguments and types for which a stored expression, which has Spark's meaning, would
 * differ from the same expression in a query of MySQL's dialect.
 */
final class StoredMeanings {
  /** Named classes, set subtraction, and the classes and flags that cover Unicode in MySQL. */
  private static final Pattern ICU_SYNTAX =
      Pattern.compile("\\[:|--\\[|\\\\[dDsSwWpP]|\\(\\?[a-zA-Z]*i");

  private static final String ROUND_REMEDY = "Use a DECIMAL, floor or ceil.";

  private StoredMeanings() {}

  /** Checks the arguments of a parsed node. This precedes the evaluation of constants. */
  static void checkArguments(Expression node) {
    List<Expression> arguments = Trees.list(node.children());
    String function = nameOf(node);
    if (arguments.isEmpty()) {
      return;
    }
    Expression last = arguments.get(arguments.size() - 1);
    switch (function) {
      case "substr", "substring" ->
          require(
              arguments.size() > 1 && isAtLeast(arguments.get(1), 1),
              function,
              "Pass a positive constant as the position, or use left or right.");
      case "lpad", "rpad" ->
          require(
              arguments.size() == 3
                  && isAtLeast(arguments.get(1), 0)
                  && text(last).filter(padding -> !padding.isEmpty()).isPresent(),
              function,
              "Pass a constant length that is not negative, and a constant padding that is not empty.");
      case "pow", "power" ->
          require(isAtLeast(last, 0), function, "Pass a constant exponent such as 2.");
      case "sqrt" -> require(isNeverNegative(last), function, "Pass a sum of squares, or use abs.");
      case "round" ->
          require(
              !node.exists(
                  part -> part instanceof Literal number && number.value() instanceof Double),
              "round of a DOUBLE",
              ROUND_REMEDY);
      case "regexp" ->
          require(
              text(last).filter(pattern -> ICU_SYNTAX.matcher(pattern).find()).isEmpty(),
              "this regular expression",
              "List the characters, as in [0-9] or [a-zA-Z], instead of using a class or (?i).");
      default -> {}
    }
  }

  private static String nameOf(Expression node) {
    if (node instanceof UnresolvedFunction call) {
      return call.nameParts().last().toLowerCase(Locale.ROOT);
    }
    return node instanceof Substring ? "substring" : node instanceof RLike ? "regexp" : "";
  }

  private static boolean isAtLeast(Expression node, int least) {
    return node instanceof Literal literal
        && literal.value() instanceof Integer value
        && value >= least;
  }

  private static Optional<String> text(Expression node) {
    return node instanceof Literal literal && literal.value() instanceof UTF8String value
        ? Optional.of(value.toString())
        : Optional.empty();
  }

  private static boolean isNeverNegative(Expression node) {
    if (node instanceof Multiply product && product.left().equals(product.right())) {
      return true;
    } else if (node instanceof Add || node instanceof Multiply) {
      return node.children().forall(StoredMeanings::isNeverNegative);
    } else if (nameOf(node).startsWith("pow")) {
      return node.children()
          .lastOption()
          .exists(
              exponent ->
                  exponent instanceof Literal two && Integer.valueOf(2).equals(two.value()));
    }
    return nameOf(node).equals("abs") || isAtLeast(node, 0);
  }

  /**
   * Checks the types within the expressions that a statement adds to a table. Its other expressions
   * may have been written in Spark's dialect.
   */
  static void checkTypes(Optional<TableSchema> before, TableSchema after) {
    // A rename changes the text of an expression, and a copy of the table its column ids.
    List<Object> known =
        before.stream()
            .flatMap(
                table ->
                    expressions(table)
                        .flatMap(
                            each ->
                                Stream.<Object>of(each, ExpressionSql.of(each, table.columns()))))
            .toList();
    expressions(after)
        .filter(each -> !known.contains(each))
        .filter(each -> !known.contains(ExpressionSql.of(each, after.columns())))
        .flatMap(RowExpression::nodes)
        .forEach(node -> checkTypes(node, after));
  }

  private static Stream<RowExpression> expressions(TableSchema table) {
    return Stream.concat(
        table.constraints().stream().flatMap(constraint -> constraint.expressions().stream()),
        table.columns().stream()
            .flatMap(column -> column.generator().flatMap(ColumnGenerator::formula).stream()));
  }

  private static void checkTypes(RowExpression node, TableSchema table) {
    if (node instanceof RowExpression.Conversion cast && cast.implicit()) {
      DataType from = ExpressionTypes.of(cast.operand());
      String conversion =
          "the conversion of %s from %s to %s"
              .formatted(ExpressionSql.of(cast.operand(), table.columns()), from, cast.type());
      require(
          !cast.type().isInteger() || !mayHaveFraction(cast.operand()),
          conversion,
          "Apply round, floor or ceil first.");
      require(
          !cast.type().equals(DataType.STRING)
              || !List.of(DataType.BOOLEAN, DataType.TIMESTAMP, DataType.TIMESTAMP_NTZ)
                  .contains(from),
          conversion,
          "Build the string with IF, or from the parts of the value.");
    } else if (isRound(node)) {
      // MySQL rounds a DOUBLE half to even. A quotient of integers is a DOUBLE only in Spark.
      require(
          node.nodes()
              .noneMatch(
                  part ->
                      (part instanceof RowExpression.Reference column && column.type().isFloating())
                          || (part instanceof RowExpression.Call call
                              && call.operator() == RowOperator.POWER)),
          "round of a DOUBLE",
          ROUND_REMEDY);
    }
  }

  private static boolean isRound(RowExpression node) {
    return node instanceof RowExpression.Call call && call.operator() == RowOperator.ROUND;
  }

  private static boolean mayHaveFraction(RowExpression value) {
    if (isRound(value)
        && value.operands().get(1) instanceof RowExpression.Constant digits
        && digits.value().orElse(null) instanceof Integer count
        && count <= 0) {
      return false;
    }
    DataType type = ExpressionTypes.of(value);
    return type.isFloating() || (type instanceof DataType.Decimal decimal && decimal.scale() > 0);
  }

  private static void require(boolean hasSameMeaning, String what, String remedy) {
    if (!hasSameMeaning) {
      throw SqlError.UNSUPPORTED.exception(
          "A table cannot store %s with MySQL's meaning. %s", what, remedy);
    }
  }
}
