package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.collation.Collation;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Preserves MySQL's collations in Spark's DDL statements, whose types cannot express them. */
public final class ColumnCollations {
  /** The prefix of the property that declares the collation of a column. */
  public static final String PROPERTY = TableProperty.MYSQL_COLLATION.key();

  private ColumnCollations() {}

  /** Returns the properties with which {@code CREATE TABLE} restores the table's collations. */
  public static Map<String, String> properties(TableSchema table) {
    Map<String, String> properties = new TreeMap<>();
    for (Column column : table.columns()) {
      TextType.mysqlCollationOf(column.declared())
          .ifPresent(collation -> properties.put(PROPERTY + column.name(), collation.sqlName()));
    }
    return properties;
  }

  /** Returns the collations that a statement declares, by case-insensitive column name. */
  static Map<String, Collation> declared(
      org.apache.spark.sql.connector.catalog.Column[] columns, Map<String, String> properties) {
    Map<String, Collation> collations = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String property : properties.keySet()) {
      if (!property.startsWith(PROPERTY)) {
        continue;
      }
      String name = property.substring(PROPERTY.length());
      Optional<Collation> collation = Collation.named(properties.get(property));
      boolean isString =
          Arrays.stream(columns)
              .anyMatch(
                  column ->
                      column.name().equalsIgnoreCase(name)
                          && CollationCalls.isBinaryString(column.dataType()));
      if (collation.isEmpty() || !isString) {
        throw TableProperties.invalid(
            "Invalid table property '%s' = '%s'. Name a string column without a COLLATE clause, and a collation such as utf8mb4_0900_ai_ci."
                .formatted(property, properties.get(property)));
      }
      collations.put(name, collation.get());
    }
    return collations;
  }

  /** Gives a string type a collation, unless it has one. Returns other types unchanged. */
  static DataType apply(Optional<Collation> collation, DataType type) {
    return collation.isPresent() && type.valueType().equals(DataType.STRING)
        ? TextType.withCollation(type, collation.map(Collation::name))
        : type;
  }

  /** Returns the collation that a new column inherits in a table that was created through MySQL. */
  static Optional<Collation> ofTable(TableSchema table) {
    return Optional.ofNullable(table.properties().get(TableProperties.MYSQL_COLLATION))
        .flatMap(Collation::named);
  }
}
