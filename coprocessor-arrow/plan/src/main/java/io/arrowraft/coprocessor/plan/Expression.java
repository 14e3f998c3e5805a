package io.arrowraft.coprocessor.plan;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A typed expression over the columns of one input row. */
public sealed interface Expression {
  DataType type();

  /** A reference to the input column at the zero-based {@code index}. */
  record ColumnReference(int index, DataType type) implements Expression {
    public ColumnReference {
      Objects.requireNonNull(type, "type");
    }
  }

  /**
   * A reference to a part of the nested column at {@code index}. It exists only while a client
   * plans a query: in a {@link Plan} the part is a {@link ScanColumn} of its own, and validation
   * rejects this expression.
   *
   * @param declared the declared type of the path's result
   * @param name the name to show in EXPLAIN, such as {@code address.city}
   */
  record PathReference(int index, ColumnPath path, DataType declared, String name)
      implements Expression {
    @Override
    public DataType type() {
      return declared.valueType();
    }
  }

  /**
   * A constant; empty for NULL. The value is in physical form: {@code Boolean}; {@code Long} for
   * integers, DATE (days since 1970-01-01), TIMESTAMP and TIMESTAMP_NTZ (microseconds since
   * 1970-01-01 00:00:00); {@code Float}; {@code Double}; {@code BigDecimal} of the type's scale;
   * {@code String} for STRING and JSON; {@code Bytes} for BINARY; {@code Variant}. A nested
   * constant can only be NULL.
   */
  record Literal(DataType type, Optional<Object> value) implements Expression {
    public Literal {
      Objects.requireNonNull(type, "type");
      if (value.isPresent() && !fits(type, value.get())) {
        throw new PlanException(
            PlanException.Code.INVALID,
            "A literal of type "
                + type.sql()
                + " cannot hold "
                + value.get().getClass().getSimpleName()
                + " "
                + abbreviated(value.get()));
      }
    }

    private static String abbreviated(Object value) {
      String text = value.toString();
      return text.length() <= 100 ? text : text.substring(0, 100) + "...";
    }

    private static boolean fits(DataType type, Object value) {
      return switch (type.kind()) {
        case BOOLEAN -> value instanceof Boolean;
        case TINYINT -> value instanceof Long number && number == number.byteValue();
        case SMALLINT -> value instanceof Long number && number == number.shortValue();
        case INTEGER, DATE -> value instanceof Long number && number == number.intValue();
        case BIGINT, TIMESTAMP, TIMESTAMP_NTZ -> value instanceof Long;
        case FLOAT -> value instanceof Float;
        case DOUBLE -> value instanceof Double;
        case DECIMAL -> {
          DataType.Decimal decimal = (DataType.Decimal) type;
          yield value instanceof BigDecimal number
              && number.scale() == decimal.scale()
              && number.precision() <= decimal.precision();
        }
        case STRING, JSON -> value instanceof String;
        case BINARY -> value instanceof Bytes;
        case VARIANT -> value instanceof Variant;
        case ARRAY, MAP, STRUCT -> false;
      };
    }

    public static Literal nullOf(DataType type) {
      return new Literal(type, Optional.empty());
    }

    public static Literal of(DataType type, Object physicalValue) {
      return new Literal(type, Optional.of(physicalValue));
    }

    public static Literal of(boolean value) {
      return of(DataType.BOOLEAN, value);
    }

    public static Literal of(long value) {
      return of(DataType.BIGINT, value);
    }

    public static Literal of(String value) {
      return of(DataType.STRING, value);
    }

    /**
     * Creates a decimal literal with this precision and scale. The value must be representable
     * without rounding.
     */
    public static Literal of(BigDecimal value, int precision, int scale) {
      return of(DataType.decimal(precision, scale), value.setScale(scale));
    }

    public boolean isNull() {
      return value.isEmpty();
    }

    /**
     * Returns the size in bytes of a string (in UTF-8) or binary value, or 0 for NULL and other
     * types.
     */
    public int stringBytes() {
      Object held = value.orElse(null);
      if (held instanceof String text) {
        return text.chars()
            .map(c -> c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate((char) c) ? 2 : 3)
            .sum();
      }
      if (held instanceof Variant variant) {
        return variant.metadata().length + variant.value().length;
      }
      return held instanceof Bytes bytes ? bytes.length() : 0;
    }
  }

  /** A call of a function or operator, with the result type assigned by the planner. */
  record Call(Callee function, List<Expression> arguments, DataType type) implements Expression {
    public Call {
      Objects.requireNonNull(function, "function");
      arguments = List.copyOf(arguments);
      Objects.requireNonNull(type, "type");
    }

    public boolean isOperator() {
      return function instanceof ScalarFunction;
    }

    /** Returns the callee of a call for which {@link #isOperator} is true. */
    public ScalarFunction operator() {
      return (ScalarFunction) function;
    }

    /** Returns whether this is a call of a library function with the given name. */
    public boolean calls(String name) {
      return function instanceof LibraryCallee callee && callee.name().equals(name);
    }

    /**
     * Returns whether the call can raise an error or a warning of its own for some row. The engine
     * reorders or skips only calls that cannot.
     */
    public boolean canFail(boolean ansi) {
      return function instanceof LibraryCallee callee
          ? callee
              .resolve(arguments, type)
              .filter(found -> found.canFail() || found.canWarn())
              .isPresent()
          : operator().canFail(ansi);
    }

    /** Like {@link #canFail}, but ignores warnings. */
    public boolean canRaiseError(boolean ansi) {
      return function instanceof LibraryCallee callee
          ? callee.canRaiseError(arguments, type)
          : operator().canFail(ansi);
    }
  }

  static ColumnReference column(int index, DataType type) {
    return new ColumnReference(index, type);
  }

  /** Creates a call of a library function. */
  static Call call(String function, DataType type, Expression... arguments) {
    return call(new LibraryCallee(function), type, arguments);
  }

  static Call call(Callee function, DataType type, Expression... arguments) {
    return new Call(function, List.of(arguments), type);
  }

  /** Creates a call that returns BOOLEAN. */
  static Call predicate(Callee function, Expression... arguments) {
    return new Call(function, List.of(arguments), DataType.BOOLEAN);
  }
}
