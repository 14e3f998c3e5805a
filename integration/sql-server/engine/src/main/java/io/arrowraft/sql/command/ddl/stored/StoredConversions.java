package io.arrowraft.sql.command.ddl.stored;

import static io.arrowraft.table.RowExpression.call;

import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.SparkValues;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.IntervalType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowExpression.Constant;
import io.arrowraft.table.RowOperator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;

/**
 * MySQL's implicit conversions within a stored expression. A string that is not a number fails the
 * write, as in strict mode.
 */
record StoredConversions(SchemaExecutor schemas, List<Column> columns) {
  /** NULL, until a conversion gives it a type. */
  static final RowExpression NULL = new Constant(DataType.STRING, Optional.empty());

  static DataType type(RowExpression value) {
    return ExpressionTypes.of(value);
  }

  static boolean isTemporal(DataType type) {
    return List.of(DataType.DATE, DataType.TIMESTAMP, DataType.TIMESTAMP_NTZ).contains(type);
  }

  /** Returns a value as the Java type that a schema stores, or null. */
  static Object javaValue(SqlValue value) {
    return value.value() == null
        ? null
        : SparkValues.value(
            new GenericInternalRow(new Object[] {value.value()}), 0, value.type(), "constant");
  }

  /** Computes an expression without columns, as a query does. */
  RowExpression constant(Expr written) {
    if (written instanceof Expr.Constant literal
        && !(literal.value() instanceof LiteralValue.WideDecimal)) {
      return constant(SqlValue.ofLiteral(literal.value()));
    }
    return constant(schemas.evaluate(written));
  }

  private static RowExpression constant(SqlValue value) {
    return value.value() == null
        ? NULL
        : new Constant(
            SparkTypes.fromSpark(value.type()).orElseThrow().valueType(),
            Optional.of(javaValue(value)));
  }

  /** Converts to a type. Only a constant can be parsed as a date or a time. */
  RowExpression as(RowExpression value, DataType type) {
    if (value.equals(NULL)) {
      return new Constant(type, Optional.empty());
    } else if (type(value).equals(type)) {
      return value;
    } else if (value instanceof Constant constant
        && constant.value().orElse(null) instanceof String text) {
      return constant(
          schemas.evaluate(
              Expr.of(text), string -> MySqlFunctions.assign(string, SparkTypes.toSpark(type))));
    }
    return value.cast(type);
  }

  RowExpression number(RowExpression value) {
    DataType type = type(value);
    if (type.isNumeric()) {
      return value;
    }
    return type.equals(DataType.BOOLEAN) || value.equals(NULL)
        ? as(value, DataType.INTEGER)
        : as(digits(value), DataType.DOUBLE);
  }

  /** Like {@link #number}, but integers compute in 64 bits. */
  RowExpression widenedNumber(RowExpression value) {
    RowExpression number = number(value);
    return type(number).isInteger() ? as(number, DataType.BIGINT) : number;
  }

  /** Returns whether a value is a column with some declared type, or a choice that has one. */
  boolean isDeclared(RowExpression value, Predicate<DeclaredType> test) {
    if (value instanceof RowExpression.Call choice && choice.operator() == RowOperator.CASE) {
      return choice.arguments().stream().anyMatch(part -> isDeclared(part, test));
    }
    return value instanceof RowExpression.Reference used
        && columns.stream()
            .anyMatch(
                column -> column.id() == used.columnId() && test.test(DeclaredType.of(column)));
  }

  private RowExpression digits(RowExpression value) {
    if (isDeclared(value, DeclaredType::hasMembers)) {
      throw UnsupportedDdl.expression(
          "the number of an ENUM or a SET", "Compare it with a string.");
    }
    if (!type(value).equals(DataType.STRING) && !type(value).equals(DataType.VARIANT)) {
      throw UnsupportedDdl.expression("the conversion of a " + type(value).sql() + " to a number");
    }
    return text(value);
  }

  /** Converts to a number with some fractional digits. MySQL rounds, whereas a cast truncates. */
  RowExpression rounded(RowExpression value, int scale) {
    DataType type = type(value);
    if (type.isFloating()) {
      // MySQL rounds it half to even.
      throw UnsupportedDdl.expression(
          "the rounding of a FLOAT or DOUBLE", "Use a DECIMAL, floor or ceil.");
    } else if (type instanceof DataType.Decimal) {
      return call(
          StoredDecimals.isUnbounded(value) ? RowOperator.DECIMAL_ROUND : RowOperator.ROUND,
          value,
          scale);
    } else if (type.isInteger() || type.equals(DataType.BOOLEAN)) {
      return scale < 0 ? call(RowOperator.ROUND, as(value, DataType.BIGINT), scale) : number(value);
    }
    return rounded(
        as(digits(value), DataType.decimal(DataType.DECIMAL_PRECISION_MAX, Math.max(0, scale))),
        scale);
  }

  /** Converts to a value that a {@code DECIMAL} of more than 38 digits rounds to its scale. */
  RowExpression exactOperand(RowExpression value) {
    if (!type(value).isNumeric() && !type(value).equals(DataType.BOOLEAN)) {
      throw UnsupportedDdl.expression(
          "the conversion of a " + type(value).sql() + " to a DECIMAL of more than 38 digits",
          "Cast it to a smaller DECIMAL.");
    }
    return StoredDecimals.unbounded(number(value));
  }

  RowExpression truth(RowExpression value) {
    return type(value).equals(DataType.BOOLEAN) ? value : number(value).equalTo(0).not();
  }

  RowExpression text(RowExpression value) {
    DataType type = type(value);
    if (type.equals(DataType.VARIANT)) {
      return call(RowOperator.JSON_TEXT, value);
    } else if (type.equals(DataType.BOOLEAN)) {
      return number(value).cast(DataType.STRING);
    } else if (isDeclared(value, DeclaredType::zerofill)) {
      throw UnsupportedDdl.expression(
          "the conversion of a ZEROFILL column to a string", "Use lpad(column + 0, width, '0').");
    } else if (type instanceof DataType.Decimal
        && value
            .nodes()
            .anyMatch(
                node ->
                    node instanceof RowExpression.Call call
                        && call.operator() == RowOperator.DECIMAL_DIVIDE)
        && !(value instanceof RowExpression.Call last
            && last.operator() == RowOperator.DECIMAL_ROUND)) {
      throw UnsupportedDdl.expression(
          "the conversion of a quotient to a string", "Apply round first.");
    } else if (type.isFloating()
        || !(type.isNumeric() || type.equals(DataType.DATE) || type.equals(DataType.STRING))) {
      throw UnsupportedDdl.expression("the conversion of a " + type.sql() + " to a string");
    }
    return as(
        StoredDecimals.isUnbounded(value) ? rounded(value, MySqlDecimals.SCALE_MAX) : value,
        DataType.STRING);
  }

  RowExpression temporal(RowExpression value) {
    if (isTemporal(type(value))) {
      return value;
    } else if (!(value instanceof Constant) || !type(value).equals(DataType.STRING)) {
      throw UnsupportedDdl.expression("the conversion of a " + type(value).sql() + " to a date");
    }
    return as(value, DataType.TIMESTAMP_NTZ);
  }

  RowExpression json(RowExpression value) {
    return type(value).equals(DataType.VARIANT) ? value : call(RowOperator.JSON_PARSE, text(value));
  }

  /** Converts for storage in a column. */
  RowExpression assign(RowExpression value, DataType type) {
    if (type.isNumeric() && type(value).equals(DataType.VARIANT)) {
      RowExpression json = text(value);
      return assign(
          call(
              RowOperator.CASE,
              json.equalTo("true"),
              "1",
              json.equalTo("false"),
              "0",
              call(RowOperator.JSON_UNQUOTE, value)),
          type);
    } else if (type instanceof DataType.Decimal decimal && StoredDecimals.isUnbounded(value)) {
      return StoredDecimals.assigned(value, decimal.scale(), decimal);
    } else if (type.isInteger()
        || (type instanceof DataType.Decimal && !type(value).isFloating())) {
      return type instanceof DataType.Decimal decimal
          ? rounded(value, decimal.scale())
          : rounded(value, 0);
    } else if (type.isNumeric()) {
      return number(value);
    } else if (isTemporal(type)) {
      return temporal(value);
    }
    return switch (type.kind()) {
      case BOOLEAN -> truth(value);
      case STRING -> text(value);
      case VARIANT -> json(value);
      default -> as(value, type);
    };
  }

  /**
   * Converts values to a common type. Numbers and strings are compared as numbers, but combined to
   * strings.
   */
  List<RowExpression> unify(List<RowExpression> values, boolean compared) {
    List<DataType> types =
        values.stream()
            .filter(each -> !each.equals(NULL))
            .map(StoredConversions::type)
            .distinct()
            .toList();
    Optional<DataType> time = types.stream().filter(IntervalType.class::isInstance).findFirst();
    boolean hasNumbers =
        types.stream().anyMatch(type -> type.isNumeric() || type.equals(DataType.BOOLEAN));
    UnaryOperator<RowExpression> conversion;
    if (types.contains(DataType.VARIANT) && !(compared && hasNumbers)) {
      throw UnsupportedDdl.expression("this use of a JSON value", "Extract a string with ->>.");
    } else if (time.isPresent() || types.size() == 1) {
      conversion = value -> as(value, time.orElse(types.get(0)));
    } else if (types.stream().anyMatch(StoredConversions::isTemporal)) {
      conversion = this::temporal;
    } else {
      conversion =
          hasNumbers && (compared || !types.contains(DataType.STRING)) ? this::number : this::text;
    }
    return StoredDecimals.unify(values.stream().map(conversion).toList());
  }
}
