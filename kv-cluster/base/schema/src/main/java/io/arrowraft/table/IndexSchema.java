package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The schema of a secondary index on an ordered list of columns.
 *
 * @param prefixLengths for each column, the declared number of leading characters or bytes, or 0
 *     for all. Empty if no column has a prefix. A unique index stores only the prefixes, and only
 *     enforces uniqueness. Any other index stores whole values, so that queries can use it.
 */
public record IndexSchema(
    long id,
    String name,
    List<Long> columnIds,
    boolean unique,
    SchemaState state,
    List<Integer> prefixLengths) {
  private static final Pattern PREFIX = Pattern.compile("(?s)(.+)\\(([1-9][0-9]{0,8})\\)");

  /** Creates an index on whole columns. */
  public IndexSchema(
      long id, String name, List<Long> columnIds, boolean unique, SchemaState state) {
    this(id, name, columnIds, unique, state, List.of());
  }

  /**
   * Creates a public index.
   *
   * @param parts the names of columns. A name may be followed by the length of a prefix, as in
   *     {@code email(20)}
   * @param resolve returns the id of the column with a name, or fails
   */
  public static IndexSchema of(
      long id,
      String name,
      boolean unique,
      List<String> parts,
      List<Column> columns,
      ToLongFunction<String> resolve) {
    List<Long> ids = new ArrayList<>();
    List<Integer> lengths = new ArrayList<>();
    for (String part : parts) {
      Matcher prefix = PREFIX.matcher(part);
      boolean whole =
          !prefix.matches()
              || columns.stream().anyMatch(column -> column.name().equalsIgnoreCase(part));
      ids.add(resolve.applyAsLong(whole ? part : prefix.group(1)));
      lengths.add(whole ? 0 : Integer.parseInt(prefix.group(2)));
    }
    return new IndexSchema(id, name, ids, unique, SchemaState.PUBLIC, lengths);
  }

  /** Returns the columns in the form that {@link #of} accepts. */
  public List<String> partsIn(TableSchema table) {
    return IntStream.range(0, columnIds.size())
        .mapToObj(
            i ->
                table.columnById(columnIds.get(i)).orElseThrow().name()
                    + (prefixLength(i) == 0 ? "" : "(" + prefixLength(i) + ")"))
        .toList();
  }

  /** Returns the declared length of the prefix of the column at a position, or 0 if it has none. */
  public int prefixLength(int position) {
    return prefixLengths.isEmpty() ? 0 : prefixLengths.get(position);
  }

  /** Returns whether entries contain prefixes instead of whole values. */
  public boolean storesPrefixes() {
    return unique && !prefixLengths.isEmpty();
  }

  /** Returns whether queries may find rows through this index. */
  public boolean isSearchable() {
    return state.reads() && !storesPrefixes();
  }

  public IndexSchema {
    if (id < 1) {
      throw new SchemaException("An index ID must be at least 1, but is " + id + ".");
    }
    TableName.check("index name", name);
    columnIds = List.copyOf(columnIds);
    if (columnIds.isEmpty()) {
      throw new SchemaException("Index " + name + " must have at least one column.");
    }
    Objects.requireNonNull(state, "state");
    prefixLengths =
        prefixLengths.stream().allMatch(length -> length == 0)
            ? List.of()
            : List.copyOf(prefixLengths);
    if (!prefixLengths.isEmpty() && prefixLengths.size() != columnIds.size()) {
      throw new SchemaException(
          "Index %s has %d columns, but %d prefix lengths."
              .formatted(name, columnIds.size(), prefixLengths.size()));
    }
  }

  /** Returns a copy in a different schema change state. */
  public IndexSchema withState(SchemaState newState) {
    return new IndexSchema(id, name, columnIds, unique, newState, prefixLengths);
  }
}
