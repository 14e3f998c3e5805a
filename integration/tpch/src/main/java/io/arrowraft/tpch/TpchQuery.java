package io.arrowraft.tpch;

import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * One of the 22 queries of TPC-H, with the specification's validation parameters.
 *
 * @param name from Q1 to Q22
 * @param sql one statement with bare table names, which Spark and DuckDB both understand
 */
public record TpchQuery(String name, String sql) {
  private static final int COUNT = 22;

  public static List<TpchQuery> all() {
    return IntStream.rangeClosed(1, COUNT).mapToObj(TpchQuery::of).toList();
  }

  /** The query of a number from 1 to 22. */
  public static TpchQuery of(int number) {
    try (InputStream text = TpchTable.class.getResourceAsStream("queries/q" + number + ".sql")) {
      if (text == null) {
        throw new IllegalArgumentException(
            "TPC-H has the queries 1 to " + COUNT + ", not " + number);
      }
      return new TpchQuery(
          "Q" + number, portable(new String(text.readAllBytes(), StandardCharsets.UTF_8)));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(
          "cannot read Q" + number + " from the generator's jar", unreadable);
    }
  }

  /** The generator's texts have Trino's literals, and Q15 makes a view first. */
  private static String portable(String sql) {
    return sql.replaceAll("(?m)^--.*$", "")
        .replaceAll("decimal '([\\d.]+)'", "$1")
        .replaceAll("date\\(('[\\d-]+')\\)", "DATE $1")
        .replaceAll("CREATE OR REPLACE VIEW (\\w+) AS([^;]+);", "WITH $1 AS ($2)")
        .replace(";", "")
        .strip();
  }
}
