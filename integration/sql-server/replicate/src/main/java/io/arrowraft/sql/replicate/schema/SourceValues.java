package io.arrowraft.sql.replicate.schema;

import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.sql.binlog.json.BinaryJsonDecoder;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.replicate.binlog.RowImages;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.ZeroDates;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Converts the rows of one table to the canonical values of its replica. */
public final class SourceValues {
  private final SourceTable table;
  private final List<Converter> converters = new ArrayList<>();

  SourceValues(SourceTable table, Function<String, Function<byte[], String>> decoders) {
    this.table = table;
    for (Column column : table.schema().columns()) {
      DeclaredType type = DeclaredType.of(column);
      converters.add(
          new Converter(
              column,
              type,
              type.hasMembers() ? type.members() : List.of(),
              decoders.apply(
                  table.characterSets().getOrDefault(column.id(), DeclaredCharacterSets.UTF8MB4))));
    }
  }

  /** Converts a row of {@code RowImages}, or null. */
  public Object[] ofBinlog(Object[] image) {
    if (image == null) {
      return null;
    } else if (image.length < converters.size()
        || (image.length > converters.size() && !table.hiddenColumns())) {
      throw new TableException(
          "the binlog has %d columns instead of %d", image.length, converters.size());
    }
    Object[] values = new Object[converters.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] =
          converters
              .get(i)
              .canonical(image[i] == null ? null : converters.get(i).ofBinlog(image[i]));
    }
    return values;
  }

  /** Reads the rows that satisfy a condition. */
  public void select(SourceServer server, String condition, Consumer<Object[]> action) {
    server.stream(
        "SELECT %s FROM %s WHERE %s"
            .formatted(
                converters.stream().map(Converter::selected).collect(Collectors.joining(", ")),
                server.qualified(table.schema().name()),
                condition),
        row -> {
          Object[] values = new Object[converters.size()];
          for (int i = 0; i < values.length; i++) {
            values[i] = converters.get(i).ofResult(row, i + 1);
          }
          action.accept(values);
        });
  }

  private record Converter(
      Column column, DeclaredType type, List<String> members, Function<byte[], String> decoder) {
    private DataType.Kind kind() {
      return column.type().kind();
    }

    Object canonical(Object value) {
      if (value == null && !column.nullable()) {
        throw new TableException("column %s is NULL", column.name());
      } else if (value instanceof BigDecimal number
          && column.type() instanceof DataType.Decimal stored
          && !MySqlDecimals.fits(number, stored.precision(), stored.scale())) {
        throw new TableException(
            "column %s has the value %s, which does not fit the replica's %s. Update it, or give the column 38 digits and another scale",
            column.name(), number.toPlainString(), stored.sql());
      }
      return value == null ? null : ColumnValue.canonical(column.name(), column.declared(), value);
    }

    /** Returns an expression whose text is exact, and which the driver does not interpret. */
    String selected() {
      String name = SqlQuoting.identifier(column.name());
      return switch (kind()) {
        case FLOAT, DOUBLE -> name + " * 1e0";
        case STRING, BINARY -> name;
        default ->
            type.timePrecision() != null
                    || kind() == DataType.Kind.DATE
                    || kind() == DataType.Kind.VARIANT
                ? "CAST(" + name + " AS CHAR)"
                : name + " + 0";
      };
    }

    Object ofResult(ResultSet row, int position) throws SQLException {
      if (kind() == DataType.Kind.BINARY) {
        return canonical(row.getBytes(position));
      }
      String text = row.getString(position);
      try {
        return canonical(text == null ? null : parse(text));
      } catch (DateTimeException | IllegalArgumentException invalid) {
        throw new TableException(
            "column %s has the value %s, which cannot be stored (%s). Update it",
            column.name(), CanonicalValues.abbreviated(text), invalid.getMessage());
      }
    }

    private Object parse(String text) {
      if (type.name().equals("time")) {
        String[] parts = text.replace("-", "").split(":", -1);
        return Duration.parse(
            "%sPT%sH%sM%sS"
                .formatted(text.startsWith("-") ? "-" : "", parts[0], parts[1], parts[2]));
      }
      return switch (kind()) {
        case STRING -> text;
        case FLOAT -> (float) Double.parseDouble(text);
        case DOUBLE -> Double.parseDouble(text);
        case DECIMAL -> new BigDecimal(text);
        case VARIANT -> Variant.parseJson(text);
        case DATE -> date(text);
        case TIMESTAMP_NTZ -> dateTime(text);
        case TIMESTAMP -> dateTime(text).toInstant(ZoneOffset.UTC);
        default ->
            integer(type.isUnsignedInteger() ? Long.parseUnsignedLong(text) : Long.parseLong(text));
      };
    }

    private static LocalDate date(String text) {
      return RowImages.date(
          Integer.parseInt(text, 0, 4, 10),
          Integer.parseInt(text, 5, 7, 10),
          Integer.parseInt(text, 8, 10, 10));
    }

    private static LocalDateTime dateTime(String text) {
      return date(text).atTime(LocalTime.parse(text.substring(ZeroDates.TEXT.length() + 1)));
    }

    Object ofBinlog(Object value) {
      if (value instanceof Integer || value instanceof Long) {
        long bits = ((Number) value).longValue();
        return type.hasMembers()
            ? membersOf(bits)
            : integer(
                type.unsigned() && type.bits() < Long.SIZE && type.bits() > 0
                    ? bits & ((1L << type.bits()) - 1)
                    : bits);
      } else if (value instanceof BitSet bits) {
        return integer(bits.isEmpty() ? 0 : bits.toLongArray()[0]);

      } else if (value instanceof byte[] bytes) {
        return switch (kind()) {
          case STRING -> decoder.apply(bytes);
          case VARIANT -> json(bytes);
          // The binlog omits the padding.
          default ->
              type.name().equals("binary")
                  ? Arrays.copyOf(bytes, Math.max(bytes.length, type.argument(0, 1)))
                  : bytes;
        };
      }
      return value;
    }

    private Object integer(long bits) {
      if (kind() == DataType.Kind.BOOLEAN) {
        return bits != 0;
      } else if (kind() == DataType.Kind.DECIMAL) {
        return new BigDecimal(Long.toUnsignedString(bits));
      } else if (bits < 0 && type.isUnsignedInteger()) {
        throw new TableException(column, bits);
      }
      return bits;
    }

    private String membersOf(long number) {
      boolean isEnum = type.name().equals("enum");
      if (isEnum ? number > members.size() : number >>> members.size() != 0) {
        throw new TableException("column %s has an unknown member", column.name());
      } else if (isEnum) {
        return number == 0 ? "" : members.get((int) number - 1);
      }
      return BitSet.valueOf(new long[] {number}).stream()
          .mapToObj(members::get)
          .collect(Collectors.joining(","));
    }
  }

  private static Variant json(byte[] binary) {
    try {
      return BinaryJsonDecoder.decode(binary);
    } catch (IOException corrupt) {
      throw new TableException("a JSON value is invalid: %s", corrupt.getMessage());
    }
  }
}
