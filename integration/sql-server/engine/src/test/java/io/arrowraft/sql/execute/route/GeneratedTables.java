package io.arrowraft.sql.execute.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** Random tables with NULLs, duplicates and edge values, for {@link GeneratedQueries}. */
final class GeneratedTables {
  /** The types of columns and expressions, each with the values that occur in rows and queries. */
  enum Kind {
    /** Safe for arithmetic. Whether an overflow is reached depends on the order of evaluation. */
    INT(List.of("INT", "SMALLINT", "BIGINT"), "0", "1", "2", "3", "-1", "-7", "5", "12", "100"),
    LONG(
        List.of("BIGINT"),
        "0",
        "1",
        "-1",
        "2147483647",
        "2147483648",
        "-2147483649",
        "9007199254740993",
        "9223372036854775807",
        "-9223372036854775808"),
    DECIMAL(
        List.of("DECIMAL(7, 2)", "DECIMAL(15, 2)", "DECIMAL(24, 4)"),
        "0.00",
        "0.01",
        "1.00",
        "-1.50",
        "2.25",
        "99999.99",
        "-99999.99"),
    /** Exact in binary, so that sums do not depend on the order of the rows. */
    DOUBLE(List.of("DOUBLE"), "0e0", "-0e0", "1e0", "0.25e0", "-2.5e0", "1024e0", "3e0"),
    STRING(
        List.of("VARCHAR(20)", "TEXT"),
        "''",
        "' '",
        "'a'",
        "'a '",
        "'A'",
        "'ab'",
        "'abc'",
        "'b%'",
        "'a_c'",
        "'é'",
        "'日本'",
        "'😀'"),
    DATE(
        List.of("DATE"),
        "DATE '1970-01-01'",
        "DATE '1969-12-31'",
        "DATE '2000-02-29'",
        "DATE '2024-12-31'",
        "DATE '1582-10-10'",
        "DATE '9990-12-31'"),
    DATETIME(
        List.of("DATETIME(6)"),
        "TIMESTAMP_NTZ '1970-01-01 00:00:00'",
        "TIMESTAMP_NTZ '1969-12-31 23:59:59.999999'",
        "TIMESTAMP_NTZ '2000-02-29 12:30:00.5'",
        "TIMESTAMP_NTZ '2038-01-19 03:14:08'"),
    BOOLEAN(List.of("BOOLEAN"), "TRUE", "FALSE");

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> types;

    @SuppressWarnings("ImmutableEnumChecker")
    private final List<String> values;

    Kind(List<String> types, String... values) {
      this.types = types;
      this.values = List.of(values);
    }

    String literal(Random random) {
      return pick(random, values);
    }
  }

  /** A column or an expression. */
  record Value(String sql, Kind kind) {}

  /** A table whose column {@code id} is unique. */
  record Table(String name, List<Value> columns, List<String> statements) {}

  private GeneratedTables() {}

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns tables of several sizes, of which one is empty. */
  static List<Table> create(Random random) {
    List<Table> tables = new ArrayList<>();
    for (int rows : List.of(60, 25, 9, 0)) {
      tables.add(table(random, "t" + tables.size(), rows));
    }
    return tables;
  }

  private static Table table(Random random, String name, int rows) {
    List<Value> columns = new ArrayList<>(List.of(new Value("id", Kind.INT)));
    List<Boolean> nullable = new ArrayList<>(List.of(false));
    StringJoiner definition = new StringJoiner(", ", "CREATE TABLE " + name + " (", ")");
    definition.add("id INT NOT NULL").add("k INT NOT NULL");
    columns.add(new Value("k", Kind.INT));
    nullable.add(false);
    for (Kind kind : Kind.values()) {
      Value column = new Value("c" + kind.ordinal(), kind);
      columns.add(column);
      nullable.add(random.nextInt(5) > 0);
      definition.add(
          column.sql()
              + " "
              + pick(random, kind.types)
              + (nullable.get(nullable.size() - 1) ? "" : " NOT NULL"));
    }
    pick(
            random,
            List.of(List.of("PRIMARY KEY (id)"), List.of("PRIMARY KEY (k, id)"), List.<String>of()))
        .forEach(definition::add);
    for (int index = random.nextInt(3); index > 0; index--) {
      String first = pick(random, columns.subList(2, columns.size())).sql();
      definition.add("KEY i%d (%s%s)".formatted(index, first, random.nextBoolean() ? "" : ", k"));
    }
    StringJoiner insert = new StringJoiner(", ", "INSERT INTO " + name + " VALUES ", "");
    for (int id = 0; id < rows; id++) {
      StringJoiner row = new StringJoiner(", ", "(", ")").add(Integer.toString(id - 3));
      for (int i = 1; i < columns.size(); i++) {
        boolean isNull = nullable.get(i) && random.nextInt(5) == 0;
        row.add(isNull ? "NULL" : columns.get(i).kind().literal(random));
      }
      insert.add(row.toString());
    }
    return new Table(
        name,
        columns,
        rows == 0
            ? List.of(definition.toString())
            : List.of(definition.toString(), insert.toString()));
  }
}
