package io.arrowraft.sql.session;

import io.arrowraft.sql.parser.text.SyntaxOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The values in {@code sql_mode}, in MySQL's order. */
public enum SqlMode {
  REAL_AS_FLOAT,
  PIPES_AS_CONCAT,
  ANSI_QUOTES,
  IGNORE_SPACE,
  ONLY_FULL_GROUP_BY,
  NO_UNSIGNED_SUBTRACTION,
  NO_DIR_IN_CREATE,
  ANSI,
  NO_AUTO_VALUE_ON_ZERO,
  NO_BACKSLASH_ESCAPES,
  STRICT_TRANS_TABLES,
  STRICT_ALL_TABLES,
  NO_ZERO_IN_DATE,
  NO_ZERO_DATE,
  ALLOW_INVALID_DATES,
  ERROR_FOR_DIVISION_BY_ZERO,
  TRADITIONAL,
  HIGH_NOT_PRECEDENCE,
  NO_ENGINE_SUBSTITUTION,
  PAD_CHAR_TO_FULL_LENGTH,
  TIME_TRUNCATE_FRACTIONAL;

  /** The modes that the server cannot honor. */
  private static final Set<SqlMode> UNSUPPORTED =
      Set.of(ALLOW_INVALID_DATES, PAD_CHAR_TO_FULL_LENGTH, TIME_TRUNCATE_FRACTIONAL);

  static final String DEFAULT =
      "ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,"
          + "ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION";

  /** Returns whether a write fails on an invalid value. Every table is transactional. */
  public static boolean isStrict(Set<SqlMode> modes) {
    return modes.contains(STRICT_TRANS_TABLES) || modes.contains(STRICT_ALL_TABLES);
  }

  /** Returns the modes in effect for a list of names. */
  static Set<SqlMode> parse(String text) {
    Set<SqlMode> modes = EnumSet.noneOf(SqlMode.class);
    for (String part : String.valueOf(text).toUpperCase(Locale.ROOT).split(",", -1)) {
      String name = part.strip();
      // Clients that were written for MySQL 5 or MariaDB send this mode, which is always in effect.
      if (!name.isEmpty() && !name.equals("NO_AUTO_CREATE_USER")) {
        SqlMode mode = named(name);
        modes.add(mode);
        modes.addAll(mode.implied());
      }
    }
    return Collections.unmodifiableSet(modes);
  }

  static Set<SyntaxOption> syntaxOf(Set<SqlMode> modes) {
    Set<SyntaxOption> options = EnumSet.allOf(SyntaxOption.class);
    options.removeIf(option -> !modes.contains(valueOf(option.name())));
    return options.isEmpty() ? Set.of() : Collections.unmodifiableSet(options);
  }

  static String normalize(String text) {
    return parse(text).stream().map(SqlMode::name).collect(Collectors.joining(","));
  }

  private static SqlMode named(String name) {
    return Arrays.stream(values())
        .filter(mode -> mode.name().equals(name) && !UNSUPPORTED.contains(mode))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("The mode " + name + " is not supported. Omit it."));
  }

  private List<SqlMode> implied() {
    return switch (this) {
      case ANSI ->
          List.of(REAL_AS_FLOAT, PIPES_AS_CONCAT, ANSI_QUOTES, IGNORE_SPACE, ONLY_FULL_GROUP_BY);
      case TRADITIONAL ->
          List.of(
              STRICT_TRANS_TABLES,
              STRICT_ALL_TABLES,
              NO_ZERO_IN_DATE,
              NO_ZERO_DATE,
              ERROR_FOR_DIVISION_BY_ZERO,
              NO_ENGINE_SUBSTITUTION);
      default -> List.of();
    };
  }
}
