package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code PARTITIONED BY} or {@code CLUSTER BY} clause of a table, stored as one of its
 * properties. A new table without a primary key uses the columns as its leading key columns. Other
 * tables get an index on them, unless the primary key or an index already starts with them.
 *
 * @param columns column names, in key order
 */
public record Partitioning(Kind kind, List<String> columns) {
  /** The clause that declared the columns. Both have the same physical layout. */
  public enum Kind {
    PARTITIONED("PARTITIONED BY", "layout.partitioned-by", "partitioning"),
    CLUSTERED("CLUSTER BY", "layout.cluster-by", "clustering");

    private final String clause;
    private final String property;
    private final String index;

    Kind(String clause, String property, String index) {
      this.clause = clause;
      this.property = property;
      this.index = index;
    }

    public String clause() {
      return clause;
    }

    /** Returns the table property that lists the columns, separated by commas. */
    public String property() {
      return property;
    }

    /** Returns the name of the index that is created for the clause. */
    public String index() {
      return index;
    }
  }

  public Partitioning {
    columns = List.copyOf(columns);
    for (String column : columns) {
      if (column.contains(",")) {
        throw new SchemaException(
            kind.clause + " cannot use column " + column + ". Remove the comma from its name.");
      }
    }
  }

  /** Returns the clause that a table's properties record, if any. */
  public static Optional<Partitioning> of(Map<String, String> properties) {
    for (Kind kind : Kind.values()) {
      String list = properties.get(kind.property);
      if (list != null) {
        return Optional.of(new Partitioning(kind, List.of(list.split(",", -1))));
      }
    }
    return Optional.empty();
  }

  /** Returns whether a table property records such a clause. */
  public static boolean isProperty(String name) {
    return name.equals(Kind.PARTITIONED.property) || name.equals(Kind.CLUSTERED.property);
  }

  /** Returns the columns of a table's clause, or an empty list if it has none. */
  public static List<Column> columnsOf(TableSchema table) {
    return of(table.properties()).stream()
        .flatMap(clause -> clause.columns.stream())
        .map(name -> table.column(name).orElseThrow())
        .toList();
  }

  /** Returns the value of the property. */
  public String value() {
    return String.join(",", columns);
  }

  /** Returns whether a key or an index on these columns starts with the columns of the clause. */
  public boolean isPrefixOf(List<String> key) {
    return key.size() >= columns.size()
        && String.join(",", key.subList(0, columns.size())).equalsIgnoreCase(value());
  }

  public Partitioning withColumnRenamed(String from, String to) {
    return new Partitioning(
        kind, columns.stream().map(name -> name.equalsIgnoreCase(from) ? to : name).toList());
  }
}
