package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.constraints.Check;
import org.apache.spark.sql.connector.catalog.constraints.Constraint;
import org.apache.spark.sql.connector.catalog.constraints.ForeignKey;

/**
 * A CHECK constraint or a foreign key, exposed as a Spark constraint. It is not Spark's {@link
 * Check}, which Spark would enforce on rows that do not have their generated values yet.
 *
 * @param constraint refers to columns by name
 * @param definition the SQL that follows the name
 */
public record StoredConstraint(TableConstraint constraint, String definition)
    implements Constraint {

  /** Returns all constraints of a table, including its keys. */
  public static Constraint[] all(TableSchema table) {
    return Stream.concat(
            Stream.of(KeyConstraint.all(table)),
            table.publicConstraints().stream().map(each -> of(each, table)))
        .toArray(Constraint[]::new);
  }

  private static StoredConstraint of(TableConstraint stored, TableSchema table) {
    String own =
        stored.expressions().stream()
            .map(each -> ExpressionTranslator.sql(each, table))
            .collect(Collectors.joining(", "));
    return new StoredConstraint(
        stored.map(new ExpressionBinder(table.columns())::unbind),
        stored instanceof TableConstraint.ForeignKey key
            ? "FOREIGN KEY (%s) REFERENCES %s (%s)"
                .formatted(
                    own,
                    quoted(List.of(key.parent().namespace(), key.parent().name()), "."),
                    quoted(key.parentColumns(), ", "))
            : "CHECK (" + own + ")");
  }

  private static String quoted(List<String> names, String separator) {
    return names.stream().map(QuotingUtils::quoteIfNeeded).collect(Collectors.joining(separator));
  }

  /** Converts a constraint from a statement. Returns empty for a primary or unique key. */
  static Optional<TableConstraint> translate(Constraint given, TableName table, Column[] columns) {
    try {
      if (given instanceof Check check) {
        RowExpression condition =
            new ExpressionTranslator("constraint " + check.name(), check.predicateSql(), columns)
                .translate();
        return Optional.of(
            new TableConstraint.Check(
                check.name(),
                condition,
                check.enforced()
                    ? TableConstraint.Enforcement.ENFORCED
                    : TableConstraint.Enforcement.NOT_ENFORCED));
      }
      if (given instanceof ForeignKey key) {
        // Spark passes the name as written, so it may have a catalog or lack the namespace.
        String[] qualifiers = key.referencedTable().namespace();
        return Optional.of(
            new TableConstraint.ForeignKey(
                key.name(),
                KeyConstraint.names(key.columns()).stream().map(RowExpression::column).toList(),
                new TableName(
                    qualifiers.length == 0 ? table.namespace() : qualifiers[qualifiers.length - 1],
                    key.referencedTable().name()),
                KeyConstraint.names(key.referencedColumns()),
                key.rely()));
      }
    } catch (SchemaException invalid) {
      throw TikvException.wrap(TikvException.Code.INVALID_REQUEST, invalid);
    }
    return given instanceof StoredConstraint own ? Optional.of(own.constraint()) : Optional.empty();
  }

  /** Returns whether {@link #translate} handles the constraint. */
  static boolean covers(Constraint given) {
    return given instanceof Check
        || given instanceof ForeignKey
        || given instanceof StoredConstraint;
  }

  @Override
  public String name() {
    return constraint.name();
  }

  @Override
  public boolean enforced() {
    return constraint.isEnforced();
  }

  @Override
  public ValidationStatus validationStatus() {
    return enforced() ? ValidationStatus.VALID : ValidationStatus.UNVALIDATED;
  }

  @Override
  public boolean rely() {
    return constraint instanceof TableConstraint.ForeignKey key && key.rely();
  }

  @Override
  public String toDDL() {
    return "CONSTRAINT " + QuotingUtils.quoteIfNeeded(name()) + " " + toDescription();
  }

  @Override
  public String toDescription() {
    return definition + (enforced() ? " ENFORCED" : " NOT ENFORCED") + (rely() ? " RELY" : "");
  }
}
