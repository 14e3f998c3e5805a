package io.arrowraft.sql.parser.tree.ddl;

import java.util.Set;

/** Spells the enum constants of this package that stand for keywords. */
public final class DdlKeywords {
  private static final Set<String> WITH_UNDERSCORE =
      Set.of("AUTO_INCREMENT", "SECONDARY_ENGINE", "SECONDARY_LOAD", "SECONDARY_UNLOAD");

  private DdlKeywords() {}

  /** Returns the SQL of a constant: {@code SET NULL} for {@code SET_NULL}. */
  public static String of(Enum<?> constant) {
    String name = constant.name();
    return WITH_UNDERSCORE.contains(name) ? name : name.replace('_', ' ');
  }
}
