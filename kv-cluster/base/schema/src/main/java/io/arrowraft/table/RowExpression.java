package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An expression over one row that is stored in a table's schema: a CHECK constraint, a generated
 * column or a default. It consists of operators, which have the meaning of Spark SQL in ANSI mode,
 * and of calls of the function library.
 *
 * <pre>{@code
 * column("price").times(column("quantity"))
 * column("status").in("open", "paid").and(column("email").like("%@%"))
 * column("created_at").cast(DataType.DATE).inTimeZone(ZoneId.of("Europe/Berlin"))
 * function("spark.lower", DataType.STRING, column("email"))
 * }</pre>
 *
 * <p>An operand of type {@code Object} is an expression, or a value for {@link #value}. Expressions
 * are built with column names. A schema replaces the names with IDs, checks the types, and rejects
 * an invalid expression with a {@link SchemaException}.
 */
public sealed interface RowExpression {

  /** A column, or a field of a struct column, by name. Does not occur in a schema. */
  record Name(List<String> path) implements RowExpression {
    public Name {
      path = List.copyOf(path);
      if (path.isEmpty()) {
        throw new SchemaException("A column reference needs a name.");
      }
    }
  }

  /**
   * A column, or a field of a struct column, by ID.
   *
   * @param type the type of the values when the expression was stored
   */
  record Reference(long columnId, List<Integer> fieldIds, DataType type) implements RowExpression {
    public Reference {
      fieldIds = List.copyOf(fieldIds);
    }
  }

  /** A constant in canonical form; empty for NULL. */
  record Constant(DataType type, Optional<Object> value) implements RowExpression {
    public Constant {
      if (value.isPresent() && type.isNested()) {
        throw new SchemaException(
            "A stored expression cannot contain a constant of type " + type + ".");
      }
      value = value.map(given -> ColumnValue.canonical("constant", type, given));
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Constant that
          && type.equals(that.type)
          && Objects.deepEquals(value.orElse(null), that.value.orElse(null));
    }

    @Override
    public int hashCode() {
      return Arrays.deepHashCode(new Object[] {type, value.orElse(null)});
    }
  }

  /**
   * A type conversion.
   *
   * @param implicit whether type coercion added the cast, so that the SQL text omits it
   */
  record Conversion(RowExpression operand, DataType type, boolean implicit)
      implements RowExpression {}

  /**
   * An operator with its arguments.
   *
   * @param resultType replaces the precision and scale that Spark's rules give to decimal
   *     arithmetic
   */
  record Call(RowOperator operator, List<RowExpression> arguments, Optional<DataType> resultType)
      implements RowExpression {
    public Call {
      arguments = List.copyOf(arguments);
    }

    public Call(RowOperator operator, List<RowExpression> arguments) {
      this(operator, arguments, Optional.empty());
    }
  }

  /**
   * A call of a library function, such as {@code mysql.to_days}. It states its result type, so that
   * a schema can be read without the library.
   */
  record FunctionCall(String name, List<RowExpression> arguments, DataType type)
      implements RowExpression {
    public FunctionCall {
      arguments = List.copyOf(arguments);
    }
  }

  /**
   * The translation of SQL text, together with that text. Allowed only around a whole expression.
   *
   * @param text strings and column references, so that the text follows the renaming of a column
   * @param needsTimeZone whether the meaning of the text may depend on the time zone, even if the
   *     operand has only the resulting constant
   */
  record Declared(
      RowExpression operand, Dialect dialect, List<RowExpression> text, boolean needsTimeZone)
      implements RowExpression {
    /** The language of the text. */
    public enum Dialect {
      SPARK,
      /**
       * The operand already applies all collations. Writers convert its value for the column as
       * MySQL's strict mode does.
       */
      MYSQL
    }

    public Declared {
      text = List.copyOf(text);
    }
  }

  /**
   * Evaluates the operand in a time zone other than UTC. Allowed only around a whole expression.
   */
  record InTimeZone(RowExpression operand, ZoneId zone) implements RowExpression {}

  /** Refers to a column or, with {@code fields}, to a field of a struct column. */
  static RowExpression column(String name, String... fields) {
    return new Name(Stream.concat(Stream.of(name), Stream.of(fields)).toList());
  }

  /**
   * Returns a constant.
   *
   * @param value a boolean, number, string, {@code LocalDate}, {@code Instant} or {@code
   *     LocalDateTime}
   */
  static RowExpression value(Object value) {
    return new Constant(ExpressionTypes.ofValue(value), Optional.of(value));
  }

  /** Returns the start time of the writing transaction, with millisecond precision. */
  static RowExpression currentTimestamp() {
    return call(RowOperator.CURRENT_TIMESTAMP);
  }

  /** Returns the date of {@link #currentTimestamp}. */
  static RowExpression currentDate() {
    return call(RowOperator.CURRENT_DATE);
  }

  /** Returns a new random UUID for each row, as a string of 36 characters. */
  static RowExpression uuid() {
    return call(RowOperator.UUID);
  }

  /** Applies any operator, as in {@code call(RowOperator.COALESCE, column("discount"), 0)}. */
  static RowExpression call(RowOperator operator, Object... operands) {
    return new Call(operator, expressionsOf(operands));
  }

  /**
   * Calls a function that the manual's reference lists. The arguments must have the types of its
   * parameters. An unknown function is rejected when the table is created or altered.
   */
  static RowExpression function(String name, DataType resultType, Object... arguments) {
    return new FunctionCall(name, expressionsOf(arguments), resultType);
  }

  private static List<RowExpression> expressionsOf(Object[] operands) {
    return Stream.of(operands)
        .map(operand -> operand instanceof RowExpression given ? given : value(operand))
        .toList();
  }

  default RowExpression equalTo(Object other) {
    return call(RowOperator.EQUAL, this, other);
  }

  default RowExpression lessThan(Object other) {
    return call(RowOperator.LESS, this, other);
  }

  default RowExpression atMost(Object other) {
    return call(RowOperator.LESS_OR_EQUAL, this, other);
  }

  default RowExpression greaterThan(Object other) {
    return call(RowOperator.GREATER, this, other);
  }

  default RowExpression atLeast(Object other) {
    return call(RowOperator.GREATER_OR_EQUAL, this, other);
  }

  /** Tests a range that includes both ends. */
  default RowExpression between(Object low, Object high) {
    return atLeast(low).and(atMost(high));
  }

  default RowExpression in(Object... candidates) {
    return call(RowOperator.IN, Stream.concat(Stream.of(this), Stream.of(candidates)).toArray());
  }

  default RowExpression like(String pattern) {
    return function("like", DataType.BOOLEAN, this, pattern);
  }

  default RowExpression isNull() {
    return call(RowOperator.IS_NULL, this);
  }

  default RowExpression isNotNull() {
    return call(RowOperator.IS_NOT_NULL, this);
  }

  default RowExpression and(RowExpression other) {
    return call(RowOperator.AND, this, other);
  }

  default RowExpression or(RowExpression other) {
    return call(RowOperator.OR, this, other);
  }

  default RowExpression not() {
    return call(RowOperator.NOT, this);
  }

  default RowExpression plus(Object other) {
    return call(RowOperator.ADD, this, other);
  }

  default RowExpression minus(Object other) {
    return call(RowOperator.SUBTRACT, this, other);
  }

  default RowExpression times(Object other) {
    return call(RowOperator.MULTIPLY, this, other);
  }

  default RowExpression dividedBy(Object other) {
    return call(RowOperator.DIVIDE, this, other);
  }

  default RowExpression cast(DataType type) {
    return new Conversion(this, type, false);
  }

  /**
   * Sets the time zone in which timestamps are converted to dates and times. The default is UTC.
   */
  default RowExpression inTimeZone(ZoneId zone) {
    return new InTimeZone(this, zone);
  }

  /** Returns the direct subexpressions. */
  default List<RowExpression> operands() {
    if (this instanceof Call call) {
      return call.arguments();
    }
    if (this instanceof FunctionCall call) {
      return call.arguments();
    }
    if (this instanceof Declared declared) {
      return Stream.concat(Stream.of(declared.operand()), declared.text().stream()).toList();
    }
    if (this instanceof Conversion conversion) {
      return List.of(conversion.operand());
    }
    return this instanceof InTimeZone zoned ? List.of(zoned.operand()) : List.of();
  }

  /** Returns a copy in which each of the {@link #operands} is replaced. */
  default RowExpression mapOperands(UnaryOperator<RowExpression> change) {
    List<RowExpression> changed = new ArrayList<>(operands());
    changed.replaceAll(change);
    if (this instanceof Call call) {
      return new Call(call.operator(), changed, call.resultType());
    }
    if (this instanceof FunctionCall call) {
      return new FunctionCall(call.name(), changed, call.type());
    }
    if (this instanceof Declared declared) {
      return new Declared(
          changed.get(0),
          declared.dialect(),
          changed.subList(1, changed.size()),
          declared.needsTimeZone());
    }
    if (this instanceof Conversion cast) {
      return new Conversion(changed.get(0), cast.type(), cast.implicit());
    }
    return this instanceof InTimeZone zoned ? changed.get(0).inTimeZone(zoned.zone()) : this;
  }

  /** Returns whether MySQL's dialect has declared this whole expression. */
  default boolean isOfMySql() {
    return this instanceof InTimeZone zoned
        ? zoned.operand().isOfMySql()
        : this instanceof Declared declared && declared.dialect() == Declared.Dialect.MYSQL;
  }

  /** Returns whether this expression refers to a column. */
  default boolean readsColumns() {
    return nodes().anyMatch(node -> node instanceof Reference || node instanceof Name);
  }

  /** Returns this expression and all of its subexpressions. */
  default Stream<RowExpression> nodes() {
    return Stream.concat(Stream.of(this), operands().stream().flatMap(RowExpression::nodes));
  }

  /** Returns whether the value depends on the time or on random numbers. */
  default boolean isVolatile() {
    return nodes().anyMatch(node -> node instanceof Call call && call.operator().isVolatile());
  }

  /** Returns whether this expression reads one of some columns, or a field of one. */
  default boolean readsAny(Collection<Long> columnIds) {
    return nodes()
        .anyMatch(node -> node instanceof Reference used && columnIds.contains(used.columnId()));
  }
}
