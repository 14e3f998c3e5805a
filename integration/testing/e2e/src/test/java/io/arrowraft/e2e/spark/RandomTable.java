package io.arrowraft.e2e.spark;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.Struct;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A table with the key {@code id} and columns of random types, and a generator of its rows. A third
 * of the values are boundary values, and some columns are mostly NULL. One value of each family is
 * a field of the struct {@code s.t}, which is sometimes NULL at either level.
 */
final class RandomTable {
  /** A group of column types that support the same expressions. */
  enum Family {
    BOOL,
    /** Integers of up to 32 bits. */
    INT,
    LONG,
    /** Decimals whose sums and products cannot overflow. */
    MONEY,
    /** Decimals of up to 38 digits. */
    WIDE,
    DOUBLE,
    TEXT,
    BYTES,
    DATE,
    /** Timestamps with and without a time zone. */
    TIME
  }

  /**
   * @param name the column, or the path of the struct field
   * @param nullShare the fraction of NULLs; 0 for a NOT NULL column
   */
  record Field(String name, Family family, DataType type, double nullShare) {}

  private static final List<String> TEXTS =
      List.of(
          "", " ", "a", "a ", " Ab", "a%b_c", "ab\\c", "straße", "ΟΔΟΣ Σ", "İıǅ", "😀a😀",
          "e\u0301");

  /**
   * Times around daylight saving transitions in New York and Lord Howe, the Gregorian calendar
   * change and the epoch.
   */
  private static final List<LocalDateTime> TIMES =
      Stream.of(
              "0001-01-01T00:00",
              "1582-10-10T12:00",
              "1883-11-18T16:59:59",
              "1969-12-31T23:59:59.999999",
              "2024-03-10T02:30",
              "2024-03-10T07:00",
              "2024-11-03T01:30",
              "2024-11-03T05:30",
              "2024-10-06T02:15",
              "2024-12-30T00:00",
              "2400-02-29T23:00",
              "9999-12-31T23:59:59")
          .map(LocalDateTime::parse)
          .toList();

  private static final List<Double> DOUBLES =
      List.of(Double.NaN, -0.0, 0.0, 1.0, -1.0, 0.5, 4.9e-324, 1.7e308, -1 / 0.0, 1 / 0.0, 9.3e18);

  private static final String STRUCT_PATH = "s.t.";

  private final String name;
  private final List<Field> fields = new ArrayList<>();
  private final List<Field> inStruct = new ArrayList<>();

  /**
   * @param mysql whether each {@link MySqlTestColumn} replaces the columns of its family
   */
  RandomTable(String name, RandomGenerator random, boolean mysql) {
    this.name = name;
    for (Family family : Family.values()) {
      for (int number = 0; number < 2; number++) {
        double nullShare = pick(List.of(0.0, 0.1, 0.1, 0.9), random);
        fields.add(new Field("c" + fields.size(), family, type(family, number, random), nullShare));
      }
      inStruct.add(
          new Field(
              STRUCT_PATH + "f" + inStruct.size(),
              family,
              type(family, random.nextInt(2), random),
              0.1));
    }
    if (mysql) {
      MySqlTestColumn.ALL.forEach(
          column -> fields.removeIf(field -> field.family() == column.family()));
      for (MySqlTestColumn column : MySqlTestColumn.ALL) {
        fields.add(
            new Field(
                column.columnName(),
                column.family(),
                column.storedType(),
                pick(List.of(0.0, 0.1), random)));
      }
    }
  }

  private static DataType type(Family family, int number, RandomGenerator random) {
    boolean first = number == 0;
    return switch (family) {
      case BOOL -> DataType.BOOLEAN;
      case INT ->
          first ? DataType.INTEGER : pick(List.of(DataType.TINYINT, DataType.SMALLINT), random);
      case LONG -> DataType.BIGINT;
      case MONEY -> DataType.decimal(first ? 7 : random.nextInt(9, 14), random.nextInt(5));
      case WIDE -> DataType.decimal(first ? 38 : random.nextInt(18, 38), random.nextInt(19));
      case DOUBLE -> first ? DataType.DOUBLE : DataType.FLOAT;
      case TEXT -> DataType.STRING;
      case BYTES -> DataType.BINARY;
      case DATE -> DataType.DATE;
      case TIME -> first ? DataType.TIMESTAMP : DataType.TIMESTAMP_NTZ;
    };
  }

  List<Field> fields() {
    return Stream.concat(fields.stream(), inStruct.stream()).toList();
  }

  private static String nameInStruct(Field field) {
    return field.name().substring(STRUCT_PATH.length());
  }

  TableDefinition definition() {
    TableDefinition.Builder table = TableDefinition.named(name).required("id", DataType.BIGINT);
    for (Field field : fields) {
      if (field.nullShare() == 0) {
        table.required(field.name(), field.type());
      } else {
        table.column(field.name(), field.type());
      }
    }
    DataType inner =
        NestedTypes.numbered(
            inStruct.stream()
                .map(field -> DataType.field(nameInStruct(field), field.type()))
                .toList());
    return MySqlTestColumn.declare(
        table.column("s", DataType.struct(DataType.field("t", inner))).primaryKey("id"));
  }

  Object[] row(long id, RandomGenerator random) {
    List<Object> values = new ArrayList<>(List.of(id));
    for (Field field : fields) {
      values.add(random.nextDouble() < field.nullShare() ? null : value(field, random));
    }
    Map<String, Object> inner = new LinkedHashMap<>();
    for (Field field : inStruct) {
      inner.put(
          nameInStruct(field),
          random.nextDouble() < field.nullShare() ? null : value(field, random));
    }
    int nullLevel = random.nextInt(12);
    values.add(
        nullLevel == 0
            ? null
            : Struct.of(nullLevel == 1 ? Map.of() : Map.of("t", Struct.of(inner))));
    return values.toArray();
  }

  private static Object value(Field field, RandomGenerator random) {
    Optional<MySqlTestColumn> mysql = MySqlTestColumn.named(field.name());
    if (mysql.isPresent()) {
      return pick(mysql.get().samples(), random);
    }
    boolean edge = random.nextInt(3) == 0;
    DataType type = field.type();
    return switch (field.family()) {
      case BOOL -> random.nextBoolean();
      case INT, LONG -> {
        long max =
            type.equals(DataType.TINYINT) ? 127 : type.equals(DataType.SMALLINT) ? 32_767 : 0;
        max = max > 0 ? max : type.equals(DataType.INTEGER) ? Integer.MAX_VALUE : Long.MAX_VALUE;
        yield edge ? pick(List.of(max, -max - 1, 0L, -1L), random) : random.nextLong(-20, 100);
      }
      case MONEY, WIDE -> decimal((DataType.Decimal) type, edge, random);
      case DOUBLE -> {
        double value = edge ? pick(DOUBLES, random) : random.nextGaussian() * 3;
        yield type.equals(DataType.FLOAT) ? (Object) (float) value : (Object) value;
      }
      case TEXT -> text(random);
      case BYTES -> edge ? new byte[] {-1, 0} : text(random).getBytes(StandardCharsets.UTF_8);
      case DATE ->
          edge ? pick(TIMES, random).toLocalDate() : LocalDate.ofEpochDay(random.nextInt(25_000));
      case TIME -> {
        Instant moment =
            edge
                ? pick(TIMES, random).toInstant(ZoneOffset.UTC)
                : Instant.ofEpochMilli(random.nextLong(-1L << 41, 1L << 41));
        yield type.equals(DataType.TIMESTAMP)
            ? moment
            : LocalDateTime.ofInstant(moment, ZoneOffset.UTC);
      }
    };
  }

  private static BigDecimal decimal(DataType.Decimal type, boolean edge, RandomGenerator random) {
    int digits = edge ? type.precision() : random.nextInt(1, type.precision() + 1);
    BigInteger bound = BigInteger.TEN.pow(digits);
    byte[] noise = new byte[17];
    random.nextBytes(noise);
    BigInteger unscaled =
        edge
            ? pick(List.of(BigInteger.ZERO, bound.subtract(BigInteger.ONE)), random)
            : new BigInteger(noise).mod(bound);
    return new BigDecimal(random.nextBoolean() ? unscaled : unscaled.negate(), type.scale());
  }

  private static String text(RandomGenerator random) {
    return pick(TEXTS, random) + (random.nextBoolean() ? "" : pick(TEXTS, random));
  }

  static <T> T pick(List<T> some, RandomGenerator random) {
    return some.get(random.nextInt(some.size()));
  }
}
