package io.arrowraft.tpch;

import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One of the 22 TPC-H queries, with the specification's validation parameters.
 *
 * @param name the query's name, from Q1 to Q22
 * @param sql a single statement with unqualified table names, valid in both Spark and DuckDB
 */
public record TpchQuery(String name, String sql) {
  private static final int COUNT = 22;

  public static List<TpchQuery> all() {
    return IntStream.rangeClosed(1, COUNT).mapToObj(TpchQuery::of).toList();
  }

  /** Returns the query with the given number, from 1 to 22. */
  public static TpchQuery of(int number) {
    try (InputStream text = TpchTable.class.getResourceAsStream("queries/q" + number + ".sql")) {
      if (text == null) {
        throw new IllegalArgumentException(
            "The TPC-H query number must be between 1 and " + COUNT + ", but is " + number + ".");
      }
      return new TpchQuery(
          "Q" + number, portable(new String(text.readAllBytes(), StandardCharsets.UTF_8)));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "Cannot read Q" + number + " from the generator's jar.", unreadable);
    }
  }

  /**
   * Converts the generator's SQL to portable SQL: replaces Trino's literal syntax, and turns the
   * view of Q15 into a WITH clause.
   */
  private static String portable(String sql) {
    return sql.replaceAll("(?m)^--.*$", "")
        .replaceAll("decimal '([\\d.]+)'", "$1")
        .replaceAll("date\\(('[\\d-]+')\\)", "DATE $1")
        .replaceAll("CREATE OR REPLACE VIEW (\\w+) AS([^;]+);", "WITH $1 AS ($2)")
        .replace(";", "")
        .strip();
  }
}
