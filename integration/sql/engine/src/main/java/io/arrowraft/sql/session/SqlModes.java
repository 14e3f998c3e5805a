package io.arrowraft.sql.session;

import java.util.Locale;
import java.util.Set;

/** Validates {@code sql_mode}. The server is always strict, so these modes are always in effect. */
final class SqlModes {
  static final String DEFAULT =
      "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,"
          + "ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION";

  private static final Set<String> IMPLIED =
      Set.of(
          (DEFAULT + ",STRICT_ALL_TABLES,TRADITIONAL,NO_AUTO_CREATE_USER,IGNORE_SPACE,")
              .split(",", -1));

  /** Dump files set this mode, in which 0 does not generate a key. */
  private static final String KEEP_ZERO = "NO_AUTO_VALUE_ON_ZERO";

  private SqlModes() {}

  /** Returns the modes in effect. Omitting a strict mode does not disable it. */
  static String parse(String text) {
    String modes = DEFAULT;
    for (String mode : String.valueOf(text).toUpperCase(Locale.ROOT).split(",", -1)) {
      if (mode.strip().equals(KEEP_ZERO)) {
        modes = DEFAULT + "," + KEEP_ZERO;
      } else if (!IMPLIED.contains(mode.strip())) {
        throw new IllegalArgumentException("The mode " + mode + " is not supported. Omit it.");
      }
    }
    return modes;
  }
}
