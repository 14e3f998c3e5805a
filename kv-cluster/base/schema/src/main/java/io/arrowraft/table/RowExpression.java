package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.time.ZoneId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An expression over one row that is stored in a table's schema: a CHECK constraint, a generated
 * column or a default. It has the meaning of the same expression in Spark SQL in ANSI mode.
 *
 * <pre>{@code
 * column("price").times(column("quantity"))
 * column("status").in("open", "paid").and(column("email").like("%@%"))
 * column("created_at").cast(DataType.DATE).inTimeZone(ZoneId.of("Europe/Berlin"))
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
      if (value.isPresent() && (!type.isScalar() || type.kind() == DataType.Kind.BINARY)) {
        throw new SchemaException(
            "A stored expression cannot contain a constant of type " + type + ".");
      }
      value = value.map(given -> ColumnValue.canonical("constant", type, given));
    }
  }

  /**
   * A type conversion.
   *
   * @param implicit whether type coercion added the cast, so that the SQL text omits it
   */
  record Conversion(RowExpression operand, DataType type, boolean implicit)
      implements RowExpression {}

  /** An operator or a function with its arguments. */
  record Call(RowOperator operator, List<RowExpression> arguments) implements RowExpression {
    public Call {
      arguments = List.copyOf(arguments);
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

  /** Applies any operator or function, as in {@code call(RowOperator.LOWER, column("email"))}. */
  static RowExpression call(RowOperator operator, Object... operands) {
    return new Call(
        operator,
        Stream.of(operands)
            .map(operand -> operand instanceof RowExpression given ? given : value(operand))
            .toList());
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
    return call(RowOperator.LIKE, this, pattern);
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
    if (this instanceof Conversion conversion) {
      return List.of(conversion.operand());
    }
    return this instanceof InTimeZone zoned ? List.of(zoned.operand()) : List.of();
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
