package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.sql.command.ddl.stored.StoredConversions.type;
import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.query.ArithmeticExpression;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.QuantifiedComparison;
import io.arrowraft.sql.parser.tree.query.RowConstructor;
import io.arrowraft.sql.parser.tree.query.UnaryExpression;
import io.arrowraft.sql.parser.tree.query.VariableAssignment;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Translates an expression of MySQL's dialect to a {@link RowExpression} with the same value, which
 * every writer of a table can evaluate. The binder of queries computes the constant parts. {@link
 * StoredOperators} translates the operators, and {@link StoredFunctions} the functions.
 */
public final class MySqlExpressions {
  private static final Set<String> CURRENT_TIME =
      Set.of("current_timestamp", "now", "localtime", "localtimestamp");
  private static final Set<String> OTHER_VOLATILE =
      Set.of("curdate", "current_date", "unix_timestamp", "uuid");

  /** A translation can repeat an operand, so a short text can expand to a large tree. */
  private static final int NODES_MAX = 20_000;

  private final List<Column> columns;
  private final DataType target;
  private final StoredConversions to;
  private int depth;

  /** The result is assigned to a column of the type {@code target}. */
  MySqlExpressions(SchemaExecutor schemas, List<Column> columns, DataType target) {
    this.columns = columns;
    this.target = target;
    this.to = new StoredConversions(schemas, columns);
  }

  public static boolean isCurrentTime(Expr value) {
    return value instanceof Expr.Call call && CURRENT_TIME.contains(call.name());
  }

  /** Returns the current time for a column of a type. */
  static RowExpression now(DataType type) {
    return call(
        type.equals(DataType.TIMESTAMP)
            ? RowOperator.CURRENT_TIMESTAMP
            : RowOperator.LOCAL_TIMESTAMP);
  }

  /** Returns whether an expression has no column, and no function that writers evaluate per row. */
  public static boolean isConstant(Expr value) {
    if (value instanceof Expr.Call call) {
      return !isCurrentTime(call)
          && !(OTHER_VOLATILE.contains(call.name()) && call.arguments().isEmpty())
          && call.arguments().stream().allMatch(MySqlExpressions::isConstant);
    } else if (value instanceof VariableAssignment
        || value instanceof QuantifiedComparison
        || value instanceof RowConstructor) {
      return false;
    }
    List<Expr> operands = value.children();
    return operands.isEmpty()
        ? value instanceof Expr.Constant
        : operands.stream().allMatch(MySqlExpressions::isConstant);
  }

  /** Returns the translation of a whole expression, which refers to columns by id. */
  RowExpression translate(Expr written) {
    return to.assign(value(written), target);
  }

  /** Like {@link #translate}, for the value of a column. */
  RowExpression assigned(Expr written, DeclaredType declared) {
    return declared.isWideDecimal()
        ? StoredDecimals.assigned(
            to.exactOperand(value(written)), declared.scale(), (DataType.Decimal) target)
        : translate(written);
  }

  /** Like {@link #assigned}, for a generated column, whose value no writer adjusts to its type. */
  RowExpression generated(Expr written, DeclaredType declared) {
    RowExpression value = assigned(written, declared);
    if (target.isFloating() && declared.scale() != null && !type(value).isInteger()) {
      throw UnsupportedDdl.expression(
          "the rounding to " + declared.sql(), "Declare the column as a DECIMAL.");
    }
    for (Column source : columns) {
      Integer digits = DeclaredType.of(source).timePrecision();
      if (digits != null
          && declared.timePrecision() != null
          && digits > declared.timePrecision()
          && uses(value, source)) {
        throw UnsupportedDdl.expression(
            "the rounding to " + declared.sql(),
            "Declare the precision of column " + source.name() + ".");
      }
    }
    return declared.name().equals("char") ? call(RowOperator.RTRIM, value) : value;
  }

  public RowExpression value(Expr written) {
    ExpressionBinder.requireDepth(++depth);
    RowExpression result;
    if (isConstant(written) && !hasHiddenDigits(written)) {
      result = narrowed(to.constant(written));
    } else if (isCurrentTime(written)) {
      result = now(target);
    } else {
      result = written.accept(new StoredOperators(this, to));
    }
    if (result.nodes().count() > NODES_MAX) {
      throw UnsupportedDdl.expression(
          "an expression of this size", "Split it into several generated columns.");
    }
    depth--;
    return result;
  }

  /** Returns whether a query would round a constant, such as the factor in {@code a * (1 / 3)}. */
  private static boolean hasHiddenDigits(Expr constant) {
    if (constant instanceof ArithmeticExpression arithmetic) {
      return switch (arithmetic.operator()) {
        case DIVIDE -> true;
        case ADD, SUBTRACT, MULTIPLY, REMAINDER ->
            hasHiddenDigits(arithmetic.left()) || hasHiddenDigits(arithmetic.right());
        default -> false;
      };
    }
    return constant instanceof UnaryExpression unary
        && unary.operator() == UnaryExpression.Operator.NEGATE
        && hasHiddenDigits(unary.operand());
  }

  /** Gives a computed integer, such as the {@code -(1)} of a dump, the type of its literal. */
  private static RowExpression narrowed(RowExpression value) {
    return value instanceof RowExpression.Constant constant
            && constant.value().orElse(null) instanceof Long number
            && type(value).equals(DataType.BIGINT)
            && number == number.intValue()
        ? RowExpression.value(number.intValue())
        : value;
  }

  List<RowExpression> values(List<Expr> written, UnaryOperator<RowExpression> conversion) {
    return written.stream().map(this::value).map(conversion).toList();
  }

  public RowExpression column(Expr.Name name) {
    return columns.stream()
        .filter(column -> column.name().equalsIgnoreCase(name.last()))
        .map(MySqlExpressions::reference)
        .findFirst()
        .orElseThrow(
            () -> SqlError.UNKNOWN_COLUMN.exception("Unknown column '%s' in the expression", name));
  }

  private static RowExpression reference(Column column) {
    RowExpression stored =
        new RowExpression.Reference(
            column.id(), List.of(), ExpressionTypes.ofDeclared(column.declared()));
    DeclaredType declared = DeclaredType.of(column);
    return declared.isWideDecimal()
        ? call(RowOperator.DECIMAL_OF, stored, declared.scale())
        : stored;
  }

  /** Returns a balanced tree, because the depth of a stored expression is limited. */
  static RowExpression combine(RowOperator operator, List<RowExpression> operands) {
    int half = operands.size() / 2;
    return half == 0
        ? operands.get(0)
        : call(
            operator,
            combine(operator, operands.subList(0, half)),
            combine(operator, operands.subList(half, operands.size())));
  }

  public static boolean uses(RowExpression expression, Column column) {
    return expression.readsAny(List.of(column.id()));
  }
}
