package io.arrowraft.spark.planner.ddl;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.IdentityColumnSpec;
import org.apache.spark.sql.types.Metadata;

/**
 * Converts generated and identity columns to and from their SQL clauses. Spark neither displays nor
 * copies these clauses, so a table also reports each one as a property:
 *
 * <pre>
 * 'generated-column.total' = 'ALWAYS AS (price * quantity)'
 * </pre>
 */
public final class GeneratedColumns {
  /**
   * The key of column metadata that holds a generation expression which Spark has not validated.
   */
  public static final String EXPRESSION_KEY = "tikv.generation";

  public static final String PROPERTY = TableProperty.GENERATED_COLUMN.key();

  private static final Pattern EXPRESSION = Pattern.compile("(?is)\\s*ALWAYS AS \\((.+)\\)\\s*");
  private static final Pattern IDENTITY =
      Pattern.compile(
          "(?i)\\s*(ALWAYS|BY DEFAULT) AS IDENTITY(?: \\(START WITH (-?[0-9]{1,19}) INCREMENT BY (-?[0-9]{1,19})\\))?\\s*");

  private GeneratedColumns() {}

  /** Returns the clause that follows the keyword GENERATED, if the column has one. */
  public static Optional<String> clause(TableSchema table, io.arrowraft.table.Column column) {
    if (column.generator().orElse(null) instanceof ColumnGenerator.Computed computed) {
      return Optional.of(
          "ALWAYS AS (" + ExpressionTranslator.sql(computed.expression(), table) + ")");
    }
    return table
        .identityOf(column)
        .map(
            identity ->
                (identity.always() ? "ALWAYS" : "BY DEFAULT")
                    + " AS IDENTITY"
                    + (isPlain(identity)
                        ? ""
                        : " (START WITH "
                            + identity.start()
                            + " INCREMENT BY "
                            + identity.step()
                            + ")"));
  }

  /** Returns whether the values of an identity column are 1, 2, 3 and so on. */
  static boolean isPlain(ColumnGenerator.Identity identity) {
    return identity.start() == 1 && identity.step() == 1;
  }

  /** Returns the generators that a statement declares, by case-insensitive column name. */
  static Map<String, ColumnGenerator> of(Column[] columns, Map<String, String> properties) {
    Map<String, ColumnGenerator> generators = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    try {
      properties.forEach(
          (property, clause) -> {
            if (property.startsWith(PROPERTY)) {
              String name = property.substring(PROPERTY.length());
              generators.put(name, parse(name, clause, columns));
            }
          });
      for (Column column : columns) {
        declared(column, columns).ifPresent(generator -> generators.put(column.name(), generator));
      }
    } catch (SchemaException | NumberFormatException invalid) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Invalid identity column. " + invalid.getMessage(),
          invalid);
    }
    return generators;
  }

  private static Optional<ColumnGenerator> declared(Column column, Column[] columns) {
    IdentityColumnSpec identity = column.identityColumnSpec();
    if (identity != null) {
      return Optional.of(
          new ColumnGenerator.Identity(
              identity.getStart(), identity.getStep(), !identity.isAllowExplicitInsert()));
    }
    return Optional.ofNullable(column.metadataInJSON())
        .map(Metadata::fromJson)
        .filter(metadata -> metadata.contains(EXPRESSION_KEY))
        .map(metadata -> metadata.getString(EXPRESSION_KEY))
        .or(() -> Optional.ofNullable(column.generationExpression()))
        .map(sql -> computed(column.name(), sql, columns));
  }

  private static ColumnGenerator parse(String column, String clause, Column[] columns) {
    Matcher expression = EXPRESSION.matcher(clause);
    Matcher identity = IDENTITY.matcher(clause);
    if (Stream.of(columns).noneMatch(each -> each.name().equalsIgnoreCase(column))
        || !(expression.matches() || identity.matches())) {
      throw TableProperties.invalid(
          "Table property '%s' is '%s'. It must name a column of the table and have a value such as 'ALWAYS AS (a + b)' or 'BY DEFAULT AS IDENTITY (START WITH 1 INCREMENT BY 1)'."
              .formatted(PROPERTY + column, clause));
    }
    if (expression.matches()) {
      return computed(column, expression.group(1), columns);
    }
    return new ColumnGenerator.Identity(
        number(identity.group(2)),
        number(identity.group(3)),
        identity.group(1).equalsIgnoreCase("ALWAYS"));
  }

  private static long number(String text) {
    return text == null ? 1 : Long.parseLong(text);
  }

  private static ColumnGenerator computed(String column, String sql, Column[] columns) {
    return new ColumnGenerator.Computed(
        new ExpressionTranslator("column " + column, sql, columns).translate());
  }
}
