package io.arrowraft.sql.dialect;

import java.util.Locale;
import java.util.Optional;

/** Maps the names of MySQL's collations to those of Spark. */
public final class MysqlCollations {
  private MysqlCollations() {}

  /** Returns the Spark collation that corresponds to a collation, unless it compares bytes. */
  public static Optional<String> sparkCollation(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    if (upper.startsWith("UNICODE") || upper.startsWith("UTF8_LCASE")) {
      return Optional.of(upper);
    }
    if (upper.endsWith("_CI")) {
      return Optional.of(upper.endsWith("_AS_CI") ? "UNICODE_CI" : "UNICODE_CI_AI");
    }
    return upper.endsWith("_CS") ? Optional.of("UNICODE") : Optional.empty();
  }
}
