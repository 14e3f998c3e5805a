package io.arrowraft.e2e.spark;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.e2e.spark.RandomTable.Family;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.Variant;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A column as the SQL server creates it, and stored values that are difficult for Spark. Tests
 * create these columns with the Java client, which saves starting a server. {@link SparkSmokeTest}
 * checks that the result is the same.
 */
enum MySqlTestColumn {
  NAME("varchar(40)", "VARCHAR(40) COLLATE UTF8MB4_0900_AI_CI", Family.TEXT),
  CREATED("datetime(6)", "TIMESTAMP_NTZ", Family.TIME),
  BORN("date", "DATE", Family.DATE),
  ACTIVE("tinyint(1)", "TINYINT", Family.BOOL),
  CHANGED("timestamp(6)", "TIMESTAMP", Family.TIME),
  OPENS("time(6)", "INTERVAL HOUR TO SECOND", Family.TIME),
  VINTAGE("year", "SMALLINT", Family.DATE),
  PROFILE("json", "VARIANT", Family.TEXT);

  static final List<MySqlTestColumn> ALL = List.of(values());
  static final List<MySqlTestColumn> INDEXABLE =
      ALL.stream().filter(column -> column != PROFILE).toList();

  /**
   * The zero date, and times around the daylight saving transitions of New York and Lord Howe. In
   * New York, 02:30 on March 10 becomes 03:30, which changes both order and uniqueness.
   */
  private static final List<LocalDateTime> TIMES =
      Stream.of(
              "0000-01-01T00:00",
              "2024-03-10T02:30",
              "2024-03-10T03:30",
              "2024-03-10T03:10",
              "2024-11-03T01:30",
              "2024-10-06T02:15",
              "1969-12-31T23:59:59.999999",
              "1000-01-01T00:00",
              "9999-12-30T23:59:59")
          .map(LocalDateTime::parse)
          .toList();

  private final String declaration;
  private final String storedType;
  private final Family family;

  MySqlTestColumn(String declaration, String storedType, Family family) {
    this.declaration = declaration;
    this.storedType = storedType;
    this.family = family;
  }

  String columnName() {
    return name().toLowerCase(Locale.ROOT);
  }

  String declaration() {
    return declaration;
  }

  DataType storedType() {
    return DataType.parse(storedType);
  }

  /** Returns the family of the type that Spark sees. */
  Family family() {
    return family;
  }

  /** Returns distinct values for the Java client. Some strings are equal in the collation. */
  List<?> samples() {
    return switch (this) {
      case NAME -> List.of("a", "A", "ä", "a ", "", "B", "b_", "ß", "ss", "Maße", "MASSE", "😀");
      case CREATED -> TIMES;
      case BORN -> TIMES.stream().map(LocalDateTime::toLocalDate).distinct().toList();
      case ACTIVE -> List.of((byte) 0, (byte) 1, (byte) 2, (byte) -128);
      case CHANGED -> TIMES.stream().map(time -> time.toInstant(ZoneOffset.UTC)).toList();
      case OPENS ->
          List.of(Duration.ZERO, Duration.ofMinutes(570), Duration.ofDays(1).minusMillis(1));
      case VINTAGE -> List.of((short) 0, (short) 1901, (short) 2024, (short) 2155);
      case PROFILE ->
          Stream.of("{\"a\":[1,2.5],\"b\":\"ß\"}", "\"a\"", "\"A\"", "null", "10", "9")
              .map(Variant::parseJson)
              .toList();
    };
  }

  /** Returns the sample with a number, counting cyclically. */
  Object sample(long number) {
    List<?> samples = samples();
    return samples.get(Math.floorMod(number, samples.size()));
  }

  static Optional<MySqlTestColumn> named(String name) {
    return ALL.stream().filter(column -> column.columnName().equals(name)).findFirst();
  }

  /** Adds all columns to a table. Complete it with {@link #declare}. */
  static TableDefinition.Builder addAll(TableDefinition.Builder table) {
    ALL.forEach(column -> table.column(column.columnName(), column.storedType()));
    return table;
  }

  /** Builds a table in which the columns with the names of these constants have MySQL's types. */
  static TableDefinition declare(TableDefinition.Builder builder) {
    TableDefinition table = builder.build();
    List<ColumnDefinition> columns =
        table.columns().stream()
            .map(column -> table.primaryKey().contains(column.name()) ? column.required() : column)
            .map(
                column ->
                    named(column.name()).map(mysql -> mysql.withMySqlType(column)).orElse(column))
            .toList();
    return new TableDefinition(
        table.name(),
        columns,
        table.primaryKey(),
        table.indexes(),
        table.autoId(),
        table.properties(),
        table.constraints());
  }

  private ColumnDefinition withMySqlType(ColumnDefinition column) {
    if (this == NAME) {
      return column; // The stored type says everything about it.
    }
    List<String> parts = List.of(declaration.split("[()]", 0));
    MySqlType type = new MySqlType(parts.get(0), parts.subList(1, parts.size()), false);
    return ColumnDefinition.of(column.toColumn(1).withMySqlType(Optional.of(type)));
  }
}
