package io.arrowraft.table;

import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.NestedLayout;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The type of a column. Switch on its {@link Kind}; a {@link Decimal} also carries a precision and
 * a scale.
 *
 * <p>{@link ColumnValue#canonical} returns the following Java type for each kind: BOOLEAN {@code
 * Boolean}; TINYINT {@code Byte}; SMALLINT {@code Short}; INTEGER {@code Integer}; BIGINT {@code
 * Long}; FLOAT {@code Float}; DOUBLE {@code Double}; DECIMAL {@code BigDecimal} of the declared
 * scale; STRING and JSON {@code String}; BINARY {@code byte[]}; DATE {@code LocalDate}; TIMESTAMP
 * {@code Instant}; TIMESTAMP_NTZ {@code LocalDateTime}; ARRAY an unmodifiable {@code List}; MAP an
 * unmodifiable {@code Map} in insertion order; STRUCT {@link Struct}; VARIANT {@link Variant}.
 *
 * <p>An {@link Unsigned} type appears only in column declarations, where it determines how integers
 * are stored. Its values have the next wider signed type, {@link #valueType}, which is the type
 * that expressions, plans and Spark use. The elements and fields of a nested type keep their
 * declared types.
 *
 * <p>A {@link Domain} is stored as another type, whose kind it reports.
 */
public sealed interface DataType {

  /** The kinds of types. Ordinals are never serialized; codecs define their own numbers. */
  enum Kind {
    BOOLEAN,
    TINYINT,
    SMALLINT,
    INTEGER,
    BIGINT,
    FLOAT,
    DOUBLE,
    DECIMAL,
    STRING,
    BINARY,
    DATE,
    TIMESTAMP,
    TIMESTAMP_NTZ,
    JSON,
    ARRAY,
    MAP,
    STRUCT,
    VARIANT;

    /**
     * Returns whether types of this kind have parameters, so that {@link DataType#of} rejects it.
     */
    public boolean hasParameters() {
      return this == DECIMAL || this == ARRAY || this == MAP || this == STRUCT;
    }
  }

  DataType BOOLEAN = new Simple(Kind.BOOLEAN);
  DataType TINYINT = new Simple(Kind.TINYINT);
  DataType SMALLINT = new Simple(Kind.SMALLINT);
  DataType INTEGER = new Simple(Kind.INTEGER);
  DataType BIGINT = new Simple(Kind.BIGINT);
  DataType FLOAT = new Simple(Kind.FLOAT);
  DataType DOUBLE = new Simple(Kind.DOUBLE);
  DataType STRING = new Simple(Kind.STRING);
  DataType BINARY = new Simple(Kind.BINARY);
  DataType DATE = new Simple(Kind.DATE);

  DataType TINYINT_UNSIGNED = new Unsigned(Kind.TINYINT);
  DataType SMALLINT_UNSIGNED = new Unsigned(Kind.SMALLINT);
  DataType INTEGER_UNSIGNED = new Unsigned(Kind.INTEGER);
  DataType BIGINT_UNSIGNED = new Unsigned(Kind.BIGINT);

  /** An instant with microsecond precision. */
  DataType TIMESTAMP = new Simple(Kind.TIMESTAMP);

  /** A local date and time without a time zone, with microsecond precision. */
  DataType TIMESTAMP_NTZ = new Simple(Kind.TIMESTAMP_NTZ);

  /** JSON, stored and compared as a string. */
  DataType JSON = new Simple(Kind.JSON);

  /** Semi-structured data in Spark's binary encoding. */
  DataType VARIANT = new Simple(Kind.VARIANT);

  /** The type of a column that holds only NULL. */
  DataType VOID = new VoidType();

  int DECIMAL_PRECISION_MAX = DecimalLayout.COLUMN_PRECISION_MAX;

  /** The maximum number of ARRAY, MAP and STRUCT levels in a type. */
  int DEPTH_MAX = 64;

  /** Returns the kind of this type's values. */
  Kind kind();

  /**
   * Returns the type of the values. This is the type itself, except for unsigned integers and for
   * strings with a length.
   */
  default DataType valueType() {
    return this;
  }

  /**
   * Returns the SQL name of the type, such as {@code DECIMAL(15,2)}. {@link #parse} is the inverse.
   */
  String sql();

  static Decimal decimal(int precision, int scale) {
    return new Decimal(precision, scale);
  }

  /** Returns {@code VARCHAR(length)}: strings of at most this many Unicode code points. */
  static TextType varchar(int length) {
    return new TextType(OptionalInt.of(length), false, Optional.empty());
  }

  /** Returns {@code CHAR(length)}: strings that are padded with spaces to this length. */
  static TextType character(int length) {
    return new TextType(OptionalInt.of(length), true, Optional.empty());
  }

  /** Returns an array type whose elements may be NULL. */
  static ArrayType array(DataType element) {
    return new ArrayType(element, true);
  }

  /** Returns a map type whose values may be NULL. */
  static MapType map(DataType key, DataType value) {
    return new MapType(key, value, true);
  }

  /** Returns a struct type, numbering its fields from 1. */
  static StructType struct(Field... fields) {
    return NestedTypes.numbered(List.of(fields));
  }

  /** Returns a nullable field for {@link #struct}, which assigns its ID. */
  static Field field(String name, DataType type) {
    return new Field(1, name, type, true, Optional.empty());
  }

  /**
   * Returns the type of a kind that has no parameters. Throws {@link SchemaException} for other
   * kinds.
   */
  static DataType of(Kind kind) {
    return new Simple(kind);
  }

  /** Returns whether the kind is ARRAY, MAP or STRUCT. */
  default boolean isNested() {
    return kind() == Kind.ARRAY || kind() == Kind.MAP || kind() == Kind.STRUCT;
  }

  /**
   * Returns whether the type is neither nested nor VARIANT. Other values use {@link NestedLayout}.
   */
  default boolean isScalar() {
    return !isNested() && kind() != Kind.VARIANT;
  }

  /** Returns whether the kind is TINYINT, SMALLINT, INTEGER or BIGINT. */
  default boolean isInteger() {
    return switch (kind()) {
      case TINYINT, SMALLINT, INTEGER, BIGINT -> true;
      default -> false;
    };
  }

  /** Returns whether this is an integer, decimal or floating-point type. */
  default boolean isNumeric() {
    return isInteger() || isFloating() || kind() == Kind.DECIMAL;
  }

  default boolean isFloating() {
    return kind() == Kind.FLOAT || kind() == Kind.DOUBLE;
  }

  /** Returns whether values are byte strings of variable length: STRING, BINARY or JSON. */
  default boolean isByteString() {
    return kind() == Kind.STRING || kind() == Kind.BINARY || kind() == Kind.JSON;
  }

  /** Returns whether the kind is STRING, JSON or BINARY. */
  default boolean isVariableLength() {
    return kind() == Kind.STRING || kind() == Kind.JSON || kind() == Kind.BINARY;
  }

  /**
   * Parses the output of {@link #sql()}, ignoring case. Throws {@link SchemaException} for an
   * invalid type name.
   */
  static DataType parse(String sql) {
    if (NestedTypeSql.isNested(sql)) {
      return NestedTypeSql.parse(sql);
    }
    String text = sql.trim().toUpperCase(Locale.ROOT);
    if (text.startsWith("DECIMAL(") && text.endsWith(")")) {
      String[] parts = text.substring("DECIMAL(".length(), text.length() - 1).split(",", -1);
      try {
        int precision = Integer.parseInt(parts[0].trim());
        int scale = parts.length > 1 ? Integer.parseInt(parts[1].trim()) : 0;
        if (parts.length <= 2) {
          return decimal(precision, scale);
        }
      } catch (NumberFormatException e) {
        throw new SchemaException("Invalid decimal type: " + sql, e);
      }
    }
    if (text.endsWith(Unsigned.SUFFIX)
        && parse(text.substring(0, text.length() - Unsigned.SUFFIX.length()))
            instanceof Simple stored
        && stored.isInteger()) {
      return new Unsigned(stored.kind());
    }
    for (Kind kind : Kind.values()) {
      if (!kind.hasParameters() && kind.name().equals(text)) {
        return of(kind);
      }
    }
    return TextType.parseText(text)
        .or(() -> IntervalType.parseInterval(text))
        .or(() -> Optional.of(VOID).filter(type -> type.sql().equals(text)))
        .orElseThrow(() -> new SchemaException("Unknown column type: " + sql));
  }

  /** A type whose values are stored as those of a simpler type, like an SQL domain. */
  sealed interface Domain extends DataType permits TextType, IntervalType, VoidType {
    DataType storedType();

    @Override
    default Kind kind() {
      return storedType().kind();
    }

    /** Implements {@link ColumnValue#canonical} for this type. */
    Object canonical(String column, Object value);

    /** Converts a canonical value of this type to one of {@link #storedType}. */
    default Object toStored(Object canonical) {
      return canonical;
    }

    /** Reverses {@link #toStored}. */
    default Object ofStored(Object stored) {
      return stored;
    }
  }

  /** A type without parameters. */
  record Simple(Kind kind) implements DataType {
    public Simple {
      Objects.requireNonNull(kind, "kind");
      if (kind == Kind.DECIMAL) {
        throw new SchemaException("DECIMAL requires a precision and a scale.");
      }
      if (kind.hasParameters()) {
        throw new SchemaException(kind + " requires the types of its contents.");
      }
    }

    @Override
    public String sql() {
      return kind.name();
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /**
   * An unsigned integer type, stored as in TiDB: with a variable width in rows, and as an unsigned
   * datum in keys.
   *
   * @param width the signed type with the same number of bits: TINYINT, SMALLINT, INTEGER or BIGINT
   */
  record Unsigned(Kind width) implements DataType {
    private static final String SUFFIX = " UNSIGNED";

    /** The value type of BIGINT UNSIGNED, whose maximum 2^64-1 has 20 digits. */
    private static final Decimal WIDEST = new Decimal(20, 0);

    public Unsigned {
      if (!of(width).isInteger()) {
        throw new SchemaException(
            "Only integer types can be unsigned, but the type is " + width + ".");
      }
    }

    @Override
    public DataType valueType() {
      return switch (width) {
        case TINYINT -> SMALLINT;
        case SMALLINT -> INTEGER;
        case INTEGER -> BIGINT;
        default -> WIDEST;
      };
    }

    @Override
    public Kind kind() {
      return valueType().kind();
    }

    private int bits() {
      return switch (width) {
        case TINYINT -> Byte.SIZE;
        case SMALLINT -> Short.SIZE;
        case INTEGER -> Integer.SIZE;
        default -> Long.SIZE;
      };
    }

    /**
     * Returns {@code canonical}, a value of the wider signed type, after checking that it is within
     * this unsigned type's range.
     */
    Object checked(String column, Object canonical) {
      BigInteger number = numberOf(canonical);
      if (number.signum() < 0 || number.bitLength() > bits()) {
        throw new ValueException(
            ValueException.Reason.OUT_OF_RANGE,
            "Column "
                + column
                + " has type "
                + sql()
                + ", and the value "
                + number
                + " is out of range.");
      }
      return canonical;
    }

    private static BigInteger numberOf(Object canonical) {
      return canonical instanceof BigDecimal decimal
          ? decimal.toBigIntegerExact()
          : BigInteger.valueOf(((Number) canonical).longValue());
    }

    /** Converts a canonical value to its stored 64-bit form. */
    public long bitsOf(Object canonical) {
      return numberOf(canonical).longValue();
    }

    /** Converts stored bits to the canonical value. */
    Object ofBits(long bits) {
      if (bits() < Long.SIZE && bits >>> bits() != 0) {
        throw new CorruptRowException(
            "The stored value "
                + Long.toUnsignedString(bits)
                + " is out of range for a column of type "
                + sql());
      }
      return width == Kind.BIGINT
          ? new BigDecimal(Long.toUnsignedString(bits))
          : RowValues.ofLong(valueType(), bits);
    }

    @Override
    public String sql() {
      return width.name() + SUFFIX;
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /** An exact number of at most {@code precision} digits, {@code scale} of them fractional. */
  record Decimal(int precision, int scale) implements DataType {
    public Decimal {
      if (precision < 1 || precision > DECIMAL_PRECISION_MAX) {
        throw new SchemaException(
            "Decimal precision must be between 1 and "
                + DECIMAL_PRECISION_MAX
                + ", but is "
                + precision
                + ".");
      }
      if (scale < 0 || scale > precision) {
        throw new SchemaException(
            "Decimal scale must be between 0 and the precision "
                + precision
                + ", but is "
                + scale
                + ".");
      }
    }

    @Override
    public Kind kind() {
      return Kind.DECIMAL;
    }

    /** Returns whether every unscaled value fits in a long, which holds for up to 18 digits. */
    public boolean fitsLong() {
      return precision <= 18;
    }

    @Override
    public String sql() {
      return "DECIMAL(" + precision + "," + scale + ")";
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /** A sequence of elements of one type: {@code ARRAY<INTEGER NOT NULL>}. */
  record ArrayType(DataType element, boolean containsNull) implements DataType {
    public ArrayType {
      NestedTypes.checkDepth(element);
    }

    @Override
    public Kind kind() {
      return Kind.ARRAY;
    }

    @Override
    public String sql() {
      return NestedTypeSql.print(this);
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /** A sequence of entries with distinct keys that are not NULL: {@code MAP<STRING, DATE>}. */
  record MapType(DataType key, DataType value, boolean valueContainsNull) implements DataType {
    public MapType {
      NestedTypes.checkKey(key);
      NestedTypes.checkDepth(value);
    }

    @Override
    public Kind kind() {
      return Kind.MAP;
    }

    @Override
    public String sql() {
      return NestedTypeSql.print(this);
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /**
   * A sequence of named fields: {@code STRUCT<city: STRING NOT NULL, zip: INTEGER>}.
   *
   * @param lastFieldId the highest ID ever assigned in this struct. IDs are never reused, because
   *     stored values may still contain a dropped field
   */
  record StructType(List<Field> fields, int lastFieldId) implements DataType {
    public StructType {
      fields = List.copyOf(fields);
      NestedTypes.checkFields(fields, lastFieldId);
    }

    /** Returns the field with this name, ignoring case. */
    public Optional<Field> field(String name) {
      return fields.stream().filter(field -> field.name().equalsIgnoreCase(name)).findFirst();
    }

    public Optional<Field> fieldById(int id) {
      return fields.stream().filter(field -> field.id() == id).findFirst();
    }

    @Override
    public Kind kind() {
      return Kind.STRUCT;
    }

    @Override
    public String sql() {
      return NestedTypeSql.print(this);
    }

    @Override
    public String toString() {
      return sql();
    }
  }

  /**
   * A field of a struct.
   *
   * @param id identifies the field in stored values; 1 or greater, and unique within its struct
   * @param type the declared type
   */
  record Field(int id, String name, DataType type, boolean nullable, Optional<String> comment) {
    public Field {
      NestedTypes.checkDepth(type);
      SchemaStrings.checkedBytes("The name of a field", name);
      comment.ifPresent(text -> SchemaStrings.checkedBytes("The comment of field " + name, text));
    }

    /** Returns a copy with a different type and nullability. */
    public Field withType(DataType newType, boolean mayBeNull) {
      return new Field(id, name, newType, mayBeNull, comment);
    }
  }
}
