package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.List;

/**
 * The names of the table properties that have an effect. Property names are case-sensitive, so one
 * of these in another case would be stored as a user's own property and be ignored.
 */
public final class PropertyNames {
  /** The zone in which the placement driver keeps the leaders of the table's regions. */
  public static final String PRIMARY_ZONE = "primary.zone";

  /** The names that every client interprets. One that ends with a period is a prefix. */
  public static final List<String> INTERPRETED =
      List.of(
          ColumnarPolicy.PROPERTY,
          ChangeRetention.PROPERTY,
          PRIMARY_ZONE,
          TableSchema.COMMENT,
          Partitioning.Kind.PARTITIONED.property(),
          Partitioning.Kind.CLUSTERED.property(),
          ColumnProperties.PREFIX);

  private PropertyNames() {}

  /**
   * Checks the name of a property.
   *
   * @param interpreted names and prefixes, as in {@link #INTERPRETED}
   * @throws SchemaException if the name differs from one of them only in case
   */
  public static void requireExactCase(String name, List<String> interpreted) {
    for (String known : interpreted) {
      if ((known.endsWith(".") || name.length() == known.length())
          && name.regionMatches(true, 0, known, 0, known.length())
          && !name.startsWith(known)) {
        throw new SchemaException(
            "Unknown table property '%s': property names are case-sensitive. Did you mean '%s'?"
                .formatted(name, known + name.substring(known.length())));
      }
    }
  }
}
