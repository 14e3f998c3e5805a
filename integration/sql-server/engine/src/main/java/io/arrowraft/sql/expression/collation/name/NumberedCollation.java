package io.arrowraft.sql.expression.collation.name;

import java.util.List;
import java.util.Optional;

/**
 * A collation as MySQL's protocol and {@code SHOW COLLATION} identify it.
 *
 * @param isDefault whether it is the default of its character set
 */
public record NumberedCollation(String name, int id, boolean isDefault, int sortLength) {
  /** The collations of MySQL that {@link MySqlCollations#named} accepts. */
  public static final List<NumberedCollation> ALL =
      List.of(
          new NumberedCollation("ascii_bin", 65, false, 1),
          new NumberedCollation("ascii_general_ci", 11, true, 1),
          new NumberedCollation("binary", 63, true, 1),
          new NumberedCollation("latin1_bin", 47, false, 1),
          new NumberedCollation("latin1_general_ci", 48, false, 1),
          new NumberedCollation("latin1_general_cs", 49, false, 1),
          new NumberedCollation("latin1_swedish_ci", 8, true, 1),
          new NumberedCollation("utf8mb3_bin", 83, false, 1),
          new NumberedCollation("utf8mb3_esperanto_ci", 209, false, 8),
          new NumberedCollation("utf8mb3_general_ci", 33, true, 1),
          new NumberedCollation("utf8mb3_swedish_ci", 200, false, 8),
          new NumberedCollation("utf8mb3_unicode_520_ci", 214, false, 8),
          new NumberedCollation("utf8mb3_unicode_ci", 192, false, 8),
          new NumberedCollation("utf8mb4_0900_ai_ci", 255, true, 0),
          new NumberedCollation("utf8mb4_0900_as_ci", 305, false, 0),
          new NumberedCollation("utf8mb4_0900_as_cs", 278, false, 0),
          new NumberedCollation("utf8mb4_0900_bin", 309, false, 1),
          new NumberedCollation("utf8mb4_bin", 46, false, 1),
          new NumberedCollation("utf8mb4_esperanto_ci", 241, false, 8),
          new NumberedCollation("utf8mb4_general_ci", 45, false, 1),
          new NumberedCollation("utf8mb4_swedish_ci", 232, false, 8),
          new NumberedCollation("utf8mb4_unicode_520_ci", 246, false, 8),
          new NumberedCollation("utf8mb4_unicode_ci", 224, false, 8));

  public static Optional<NumberedCollation> withId(int id) {
    return ALL.stream().filter(collation -> collation.id == id).findFirst();
  }

  public String characterSet() {
    return name.split("_", -1)[0];
  }
}
