package io.arrowraft.sql.ddl;

import io.arrowraft.sql.metadata.ColumnDescription;
import io.arrowraft.sql.metadata.DeclaredType;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.TableConstraint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.types.DataType;

/**
 * A part of a table definition in MySQL's syntax. All expressions are Spark SQL. An element without
 * a name gets the name that MySQL would generate.
 */
sealed interface TableElement {
  /**
   * A column.
   *
   * @param declared empty if the statement uses the name of a Spark type
   */
  record ColumnSpec(
      String name, DataType type, Optional<DeclaredType> declared, Attributes attributes)
      implements TableElement {
    /** Returns the column properties, with an empty value for those that it must not have. */
    Map<String, Optional<String>> properties() {
      Map<String, Optional<String>> properties = new TreeMap<>();
      properties.put(
          ColumnProperties.name(DeclaredType.ATTRIBUTE, name),
          declared.filter(own -> !own.equals(DeclaredType.closestTo(type))).map(DeclaredType::sql));
      properties.put(
          ColumnProperties.name(ColumnDescription.ON_UPDATE, name),
          Optional.of("CURRENT_TIMESTAMP").filter(value -> attributes.updatesTime()));
      return properties;
    }

    Optional<CheckSpec> rangeCheck() {
      return declared
          .flatMap(own -> own.rangeCheck(name))
          .map(sql -> new CheckSpec(Optional.of(DeclaredType.rangeCheckName(name)), sql, true));
    }
  }

  /**
   * The clauses that follow the type of a column.
   *
   * @param updatesTime whether the column has {@code ON UPDATE CURRENT_TIMESTAMP}
   */
  record Attributes(
      boolean nullable,
      Optional<String> defaultValue,
      Optional<String> generatedAs,
      boolean autoIncrement,
      boolean updatesTime,
      Optional<String> collation,
      Optional<String> comment) {}

  record PrimaryKeySpec(List<String> columns) implements TableElement {}

  record IndexSpec(Optional<String> name, boolean unique, List<String> columns)
      implements TableElement {}

  record CheckSpec(Optional<String> name, String condition, boolean enforced)
      implements TableElement {}

  /**
   * A foreign key.
   *
   * @param indexName for the index that is created if none starts with the columns
   * @param parent the name as written
   */
  record ForeignKeySpec(
      Optional<String> name,
      Optional<String> indexName,
      List<String> columns,
      List<String> parent,
      List<String> parentColumns,
      TableConstraint.ReferentialActions actions)
      implements TableElement {}
}
