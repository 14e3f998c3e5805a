package io.arrowraft.sql.mysql.value;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.catalog.type.NumberDisplay;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.encoding.FieldType;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.NullType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimeType;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.sql.types.VariantType;

/**
 * The MySQL type of a result column.
 *
 * @param type a {@link FieldType}
 * @param length the maximum length of a value as text, in characters; in bytes for a BLOB or TEXT
 * @param decimals the number of digits after the decimal point
 * @param characters whether the values are strings in the connection's character set
 */
public record ColumnDefinition(int type, long length, int decimals, int flags, boolean characters) {
  private static final int NOT_NULL = 1;
  private static final int PRIMARY_KEY = 1 << 1;
  private static final int UNIQUE_KEY = 1 << 2;
  private static final int MULTIPLE_KEY = 1 << 3;
  private static final int BLOB = 1 << 4;
  private static final int UNSIGNED = 1 << 5;
  private static final int ZEROFILL = 1 << 6;
  private static final int BINARY = 1 << 7;
  private static final int ENUM = 1 << 8;
  private static final int AUTO_INCREMENT = 1 << 9;
  private static final int SET = 1 << 11;
  private static final int NO_DEFAULT = 1 << 12;
  private static final int PART_OF_KEY = 1 << 14;
  private static final int NUMBER = 1 << 15;

  private static final int BINARY_COLLATION = 63;
  private static final int FLOATING_DECIMALS = 31;
  private static final long LENGTH_MAX = 0xFFFF_FFFFL;

  /** The length that is reported for computed strings: that of MySQL's longest VARCHAR. */
  private static final int COMPUTED_LENGTH = 16_383;

  /** By identity: a cached plan returns the same columns for each execution. */
  private static final Cache<ResultColumn, ColumnDefinition> OF_TABLES =
      Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

  private static final byte[] CATALOG = "def".getBytes(StandardCharsets.US_ASCII);

  /** Returns the type in which the values of a Catalyst type are sent. */
  static ColumnDefinition of(DataType type) {
    if (type instanceof StringType) {
      return new ColumnDefinition(FieldType.VAR_STRING, COMPUTED_LENGTH, 0, 0, true);
    } else if (type instanceof IntegerType) {
      return number(FieldType.LONG, 11, 0);
    } else if (type instanceof LongType) {
      return number(FieldType.LONGLONG, 20, 0);
    } else if (type instanceof ShortType) {
      return number(FieldType.SHORT, 6, 0);
    } else if (type instanceof ByteType) {
      return number(FieldType.TINY, 4, 0);
    } else if (type instanceof BooleanType) {
      return number(FieldType.TINY, 1, 0);
    } else if (type instanceof FloatType) {
      return number(FieldType.FLOAT, 12, FLOATING_DECIMALS);
    } else if (type instanceof DoubleType) {
      return number(FieldType.DOUBLE, 22, FLOATING_DECIMALS);
    } else if (type instanceof DecimalType decimal) {
      int signAndPoint = decimal.scale() > 0 ? 2 : 1;
      return number(FieldType.NEWDECIMAL, decimal.precision() + signAndPoint, decimal.scale());
    } else if (type instanceof DateType) {
      return binary(FieldType.DATE, 10, 0);
    } else if (type instanceof TimestampType) {
      return binary(FieldType.TIMESTAMP, 26, 6);
    } else if (type instanceof TimestampNTZType) {
      return binary(FieldType.DATETIME, 26, 6);
    } else if (isTime(type)) {
      return binary(FieldType.TIME, 17, 6);
    } else if (type instanceof BinaryType) {
      return new ColumnDefinition(FieldType.BLOB, LENGTH_MAX, 0, BLOB | BINARY, false);
    } else if (type instanceof NullType) {
      return binary(FieldType.NULL, 0, 0);
    }
    return isJson(type) ? json() : of(DataTypes.StringType);
  }

  private static boolean isTime(DataType type) {
    return type instanceof TimeType
        || (type instanceof DayTimeIntervalType interval
            && interval.startField() == DayTimeIntervalType.HOUR()
            && interval.endField() == DayTimeIntervalType.SECOND());
  }

  private static boolean isJson(DataType type) {
    return type instanceof VariantType
        || type instanceof ArrayType
        || type instanceof MapType
        || type instanceof StructType;
  }

  private static ColumnDefinition number(int type, int length, int decimals) {
    return new ColumnDefinition(type, length, decimals, NUMBER, false);
  }

  private static ColumnDefinition number(DeclaredType declared) {
    int code =
        switch (declared.name()) {
          case "tinyint" -> FieldType.TINY;
          case "smallint" -> FieldType.SHORT;
          case "mediumint" -> FieldType.INT24;
          case "int" -> FieldType.LONG;
          case "bigint" -> FieldType.LONGLONG;
          case "float" -> FieldType.FLOAT;
          case "double" -> FieldType.DOUBLE;
          case "year" -> FieldType.YEAR;

          default -> FieldType.NEWDECIMAL;
        };
    int decimals =
        declared.isNumber() ? Objects.requireNonNullElse(declared.scale(), FLOATING_DECIMALS) : 0;
    return number(code, declared.width(), decimals)
        .withFlags(declared.unsigned() || !declared.isNumber() ? UNSIGNED : 0)
        .withFlags(declared.zerofill() || code == FieldType.YEAR ? ZEROFILL : 0);
  }

  private static ColumnDefinition binary(int type, int length, int decimals) {
    return new ColumnDefinition(type, length, decimals, BINARY, false);
  }

  private static ColumnDefinition json() {
    return new ColumnDefinition(FieldType.JSON, LENGTH_MAX, 0, BLOB, true);
  }

  /** Returns the type of a result column, with the details that its table declares. */
  static ColumnDefinition of(ResultColumn result) {
    return result.source().isEmpty()
        ? derive(result)
        : OF_TABLES.get(result, ColumnDefinition::derive);
  }

  private static ColumnDefinition derive(ResultColumn result) {
    ColumnDefinition definition = of(result.type()).withFlags(result.nullable() ? 0 : NOT_NULL);
    if (result.source().isEmpty()) {
      if (result.wide() || (result.type() instanceof DecimalType && result.fractionDigits() > 0)) {
        return number(
                DeclaredType.named("decimal", MySqlDecimals.PRECISION_MAX, result.fractionDigits()))
            .withFlags(definition.flags);
      }
      return result.unsigned() ? definition.unsigned("bigint") : definition;
    }
    TableSchema table = result.source().get().table();
    return table
        .column(result.source().get().column())
        .map(column -> definition.declaredAs(column).withFlags(flags(table, column)))
        .orElse(definition);
  }

  private ColumnDefinition declaredAs(Column column) {
    if (column.type().kind() == Kind.JSON) {
      return json().withFlags(flags);
    }
    DeclaredType declared = DeclaredType.of(column);
    if (column.isUnsigned()) {
      return unsigned(storedUnsignedName(column));
    } else if (declared.name().equals("bit")) {
      // A BIT is sent as bytes, which dump tools would not quote if it had the flag of numbers.
      return new ColumnDefinition(
          FieldType.BIT, declared.width(), 0, (flags & ~NUMBER) | UNSIGNED, false);
    } else if (declared.isNumber() || declared.name().equals("year")) {
      return number(declared).withFlags(flags);
    } else if (declared.timePrecision() != null) {
      int digits = declared.timePrecision();
      return new ColumnDefinition(
          type, length - decimals + (digits == 0 ? -1 : digits), digits, flags, false);
    }
    Long declaredLength = declared.length();
    if (declaredLength == null) {
      return this;
    }
    int code =
        switch (declared.name()) {
          case "char", "binary", "enum", "set" -> FieldType.STRING;
          case "varchar", "varbinary" -> FieldType.VAR_STRING;
          default -> FieldType.BLOB;
        };
    int kind =
        code == FieldType.BLOB
            ? BLOB
            : declared.name().equals("enum") ? ENUM : declared.name().equals("set") ? SET : 0;
    return new ColumnDefinition(code, declaredLength, 0, (flags & ~BLOB) | kind, characters);
  }

  /** The values of an unsigned column of the Java API have the next wider type. */
  private static String storedUnsignedName(Column column) {
    return switch (column.type().kind()) {
      case SMALLINT -> "tinyint";
      case INTEGER -> "smallint";
      case BIGINT -> "int";
      default -> "bigint";
    };
  }

  private ColumnDefinition unsigned(String name) {
    return number(new DeclaredType(name, List.of(), true, false)).withFlags(flags);
  }

  /** Returns how the text protocol prints a number, unless it has its usual form. */
  Optional<NumberDisplay> display() {
    boolean rounded =
        (type == FieldType.FLOAT || type == FieldType.DOUBLE) && decimals < FLOATING_DECIMALS;
    boolean padded = (flags & ZEROFILL) != 0;
    return rounded || padded
        ? Optional.of(
            new NumberDisplay(
                rounded || type == FieldType.NEWDECIMAL ? decimals : -1, padded ? (int) length : 0))
        : Optional.empty();
  }

  boolean isUnsigned() {
    return (flags & UNSIGNED) != 0;
  }

  private static int flags(TableSchema table, Column column) {
    int flags = table.primaryKeyColumns().contains(column) ? PRIMARY_KEY | PART_OF_KEY : 0;
    for (IndexSchema index : table.indexes()) {
      int position = index.columnIds().indexOf(column.id());
      if (position >= 0) {
        flags |= PART_OF_KEY;
      }
      if (position == 0) {
        flags |= index.unique() && index.columnIds().size() == 1 ? UNIQUE_KEY : MULTIPLE_KEY;
      }
    }
    if (table.identityOf(column).isPresent()) {
      return flags | AUTO_INCREMENT;
    }
    boolean hasDefault =
        column.nullable() || column.defaultValue().isPresent() || column.generator().isPresent();
    return hasDefault ? flags : flags | NO_DEFAULT;
  }

  private ColumnDefinition withFlags(int added) {
    return new ColumnDefinition(type, length, decimals, flags | added, characters);
  }

  /** Starts a packet with the definition of a column. */
  public static PacketWriter write(ResultColumn column, ClientCharset charset, PacketWriter out) {
    ColumnDefinition definition = of(column);
    ResultColumn.Source source = column.source().orElse(null);
    byte[] table = charset.encodeLabel(source == null ? "" : source.table().name());
    boolean inCharacters = definition.characters && definition.type != FieldType.BLOB;
    long bytes = definition.length * (inCharacters ? charset.characterBytesMax() : 1);
    return out.begin()
        .lengthEncoded(CATALOG)
        .lengthEncoded(charset.encodeLabel(source == null ? "" : source.table().namespace()))
        .lengthEncoded(table)
        .lengthEncoded(table)
        .lengthEncoded(charset.encodeLabel(column.name()))
        .lengthEncoded(charset.encodeLabel(source == null ? "" : source.column()))
        .lengthEncoded(12) // The length of the remaining fields.
        .int2(definition.characters ? charset.collation() : BINARY_COLLATION)
        .integer(Math.min(bytes, LENGTH_MAX), 4)
        .int1(definition.type)
        .int2(definition.flags)
        .int1(definition.decimals)
        .zeros(2);
  }
}
