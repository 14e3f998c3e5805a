package io.arrowraft.spark.planner.ddl;

import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.catalog.constraints.PrimaryKey;
import org.apache.spark.sql.connector.catalog.constraints.Unique;
import org.apache.spark.sql.connector.expressions.NamedReference;

/**
 * A primary key or unique index, exposed as a Spark constraint. Spark's own constraint classes
 * would print {@code ENFORCED}, which is accurate but rejected by Spark's parser.
 */
public record KeyConstraint(String name, boolean primary, List<String> columns)
    implements Constraint {
  /** Returns the constraints in effect for a table. */
  public static Constraint[] all(TableSchema table) {
    List<Constraint> all = new ArrayList<>();
    if (!table.primaryKeyColumns().isEmpty()) {
      all.add(
          new KeyConstraint(
              table
                  .properties()
                  .getOrDefault(TableProperties.KEY_NAME, defaultName(table.tableName())),
              true,
              TableProperties.keyOf(table)));
    }
    for (IndexSchema index : table.indexes()) {
      if (index.unique() && index.state().reads()) {
        all.add(new KeyConstraint(index.name(), false, TableProperties.columnsOf(table, index)));
      }
    }
    return all.toArray(Constraint[]::new);
  }

  /** Returns Spark's default name for an unnamed primary key. */
  static String defaultName(TableName table) {
    return table.name() + "_pk";
  }

  /** Converts a constraint from a statement. Rejects anything other than PRIMARY KEY and UNIQUE. */
  static KeyConstraint of(Constraint constraint) {
    if (constraint instanceof KeyConstraint own) {
      return own;
    }
    if (constraint instanceof PrimaryKey key) {
      return new KeyConstraint(key.name(), true, names(key.columns()));
    }
    if (constraint instanceof Unique unique) {
      return new KeyConstraint(unique.name(), false, names(unique.columns()));
    }
    throw CreateTableTranslator.unsupported(
        "Unsupported constraint "
            + constraint.toDDL()
            + ". Use PRIMARY KEY, UNIQUE, CHECK, FOREIGN KEY or NOT NULL.");
  }

  public static List<String> names(NamedReference[] columns) {
    return Arrays.stream(columns).map(column -> String.join(".", column.fieldNames())).toList();
  }

  @Override
  public boolean enforced() {
    return true;
  }

  @Override
  public ValidationStatus validationStatus() {
    return ValidationStatus.VALID;
  }

  @Override
  public boolean rely() {
    return true;
  }

  @Override
  public String toDDL() {
    return "CONSTRAINT " + QuotingUtils.quoteIfNeeded(name) + " " + definition() + " RELY";
  }

  @Override
  public String toDescription() {
    return definition() + " ENFORCED RELY";
  }

  private String definition() {
    return columns.stream()
        .map(QuotingUtils::quoteIfNeeded)
        .collect(Collectors.joining(", ", primary ? "PRIMARY KEY (" : "UNIQUE (", ")"));
  }
}
