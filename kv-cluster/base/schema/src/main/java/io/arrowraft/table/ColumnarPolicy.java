package io.arrowraft.table;

import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The value of the table property {@code columnar}, which determines when stores build column
 * chunks: {@code auto}, {@code off}, {@code eager} or {@code eager(price, quantity)}.
 *
 * @param columnNames the columns to build eagerly; empty for all columns
 */
public record ColumnarPolicy(Mode mode, List<String> columnNames) {
  public static final String PROPERTY = "columnar";

  private static final ColumnarPolicy DEFAULT = new ColumnarPolicy(Mode.AUTO, List.of());
  private static final Pattern SYNTAX =
      Pattern.compile("(?i)auto|off|eager(?:\\s*\\(([^()]+)\\))?");

  /** When chunks are built. */
  public enum Mode {
    /** On every replica, without a query. */
    EAGER,
    /** On one replica, after an import or a large scan. */
    AUTO,
    /** Never. */
    OFF
  }

  public ColumnarPolicy {
    columnNames = List.copyOf(columnNames);
  }

  /**
   * Returns a table's policy. Earlier releases stored any value for the property, so a value that
   * is not a policy means {@code auto}.
   */
  public static ColumnarPolicy of(TableSchema table) {
    return Optional.ofNullable(table.properties().get(PROPERTY))
        .flatMap(ColumnarPolicy::parse)
        .orElse(DEFAULT);
  }

  /**
   * Checks a new value of the property.
   *
   * @throws SchemaException if it is not a policy, or names a column that does not exist
   */
  public static void check(String value, List<String> tableColumns) {
    ColumnarPolicy policy =
        parse(value)
            .orElseThrow(
                () ->
                    new SchemaException(
                        "Table property 'columnar' must be auto, off, eager or eager(column, ...),"
                            + " not '"
                            + value
                            + "'."));
    for (String name : policy.columnNames) {
      if (tableColumns.stream().noneMatch(name::equalsIgnoreCase)) {
        throw new SchemaException(
            "Table property 'columnar' names column '%s', but the table's top-level columns are %s."
                .formatted(name, tableColumns));
      }
    }
  }

  /**
   * Updates the property after a column is renamed or dropped. A table becomes {@code auto} when
   * its last eager column is dropped.
   *
   * @param to the new name, or empty if the column is dropped
   * @throws SchemaException if the property cannot express the new name
   */
  public static void moveColumn(Map<String, String> properties, String from, Optional<String> to) {
    List<String> names = parse(properties.getOrDefault(PROPERTY, "")).orElse(DEFAULT).columnNames;
    if (names.stream().noneMatch(from::equalsIgnoreCase)) {
      return;
    }
    List<String> moved =
        names.stream()
            .flatMap(name -> name.equalsIgnoreCase(from) ? to.stream() : Stream.of(name))
            .toList();
    String value = moved.isEmpty() ? "auto" : "eager(" + String.join(", ", moved) + ")";
    if (parse(value).filter(policy -> policy.columnNames.equals(moved)).isEmpty()) {
      throw new SchemaException(
          "Table property 'columnar' cannot list the name '%s'. Remove column '%s' from it first."
              .formatted(to.orElse(""), from));
    }
    properties.put(PROPERTY, value);
  }

  private static Optional<ColumnarPolicy> parse(String value) {
    String text = value.strip();
    Matcher matcher = SYNTAX.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String names = matcher.group(1);
    return Optional.of(
        names == null
            ? new ColumnarPolicy(Mode.valueOf(text.toUpperCase(Locale.ROOT)), List.of())
            : new ColumnarPolicy(Mode.EAGER, List.of(names.strip().split("\\s*,\\s*", -1))));
  }

  /** Returns the columns to build without a query: the listed ones, or else all. */
  public List<Column> columnsOf(TableSchema table) {
    return table.columns().stream()
        .filter(
            column ->
                columnNames.isEmpty()
                    || columnNames.stream().anyMatch(column.name()::equalsIgnoreCase))
        .toList();
  }
}
