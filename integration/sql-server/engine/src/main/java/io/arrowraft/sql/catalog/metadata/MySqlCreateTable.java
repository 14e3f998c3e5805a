package io.arrowraft.sql.catalog.metadata;

import static io.arrowraft.sql.catalog.metadata.SqlQuoting.identifier;
import static io.arrowraft.sql.catalog.metadata.SqlQuoting.identifiers;

import io.arrowraft.spark.planner.options.TableProperty;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnProperties;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.Check;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Formats a table as MySQL's {@code SHOW CREATE TABLE} does. SQLAlchemy parses the text line by
 * line, so the order of the clauses and the white space matter.
 *
 * @param columns in the order of the table's columns
 * @param constraints the foreign keys and checks, by the name that is shown
 */
public record MySqlCreateTable(
    TableSchema table,
    List<ColumnDescription> columns,
    List<TableKey> keys,
    Map<String, TableConstraint> constraints,
    String collation,
    Optional<String> comment) {
  public static MySqlCreateTable of(TableSchema table) {
    Map<String, TableConstraint> constraints = new LinkedHashMap<>();
    // MySQL lists constraints by name, and schema reflection keeps this order.
    Comparator<TableConstraint> byName =
        Comparator.comparing(TableConstraint::name, String.CASE_INSENSITIVE_ORDER);
    Stream.concat(
            TableKey.foreignKeys(table).stream().sorted(byName),
            KeyRelations.checks(table).stream().sorted(byName))
        .forEach(constraint -> constraints.put(constraint.name(), constraint));
    return new MySqlCreateTable(
        table,
        ColumnDescription.of(table),
        TableKey.of(table),
        constraints,
        MySqlCollations.ofTable(table.properties()),
        Optional.ofNullable(table.properties().get(TableSchema.COMMENT)));
  }

  /** Returns the statement, with the current value of the table's counter. */
  public String statement(StatementContext context) {
    return statement(
        AutoIncrement.next(context, table)
            .orElseGet(
                () ->
                    identities(table)
                        .mapToLong(ColumnGenerator.Identity::start)
                        .findFirst()
                        .orElse(1)));
  }

  /** Returns the statement, with a value for {@code AUTO_INCREMENT}. */
  public String statement(long start) {
    StringJoiner lines =
        new StringJoiner(
            ",\n  ",
            (table.tableName().isTemporary() ? "CREATE TEMPORARY TABLE " : "CREATE TABLE ")
                + identifier(table.name())
                + " (\n  ",
            "\n)");
    columns.forEach(column -> lines.add(column(column, collation)));
    keys.forEach(key -> lines.add(key(key, SqlQuoting::identifier)));
    constraints.keySet().forEach(name -> lines.add(constraint(name)));

    return "%s ENGINE=%s%s %s%s"
        .formatted(
            lines,
            InformationSchema.ENGINE,
            start > 1 ? " AUTO_INCREMENT=" + start : "",
            collationClause(collation),
            comment.map(text -> " COMMENT=" + SqlQuoting.string(text)).orElse(""));
  }

  /** Returns the option of a table or a database that sets its default collation. */
  public static String collationClause(String collation) {
    return "DEFAULT CHARSET=" + MySqlCollations.characterSetOf(collation) + " COLLATE=" + collation;
  }

  /** Returns the definition of a key, with its column names formatted by a function. */
  public String key(TableKey key, UnaryOperator<String> format) {
    String kind =
        key.isPrimary()
            ? "PRIMARY KEY"
            : (key.unique() ? "UNIQUE KEY " : "KEY ") + identifier(key.name());
    List<String> parts = new ArrayList<>(key.parts(format));
    for (String column : key.descendingIn(table)) {
      int position = key.columns().indexOf(column);
      parts.set(position, parts.get(position) + " DESC");
    }
    return kind + " (" + String.join(",", parts) + ")";
  }

  /** Returns the definition of one of the {@link #constraints}. */
  public String constraint(String name) {
    TableConstraint constraint = constraints.get(name);
    return "CONSTRAINT "
        + identifier(name)
        + " "
        + (constraint instanceof ForeignKey key
            ? foreignKey(table, key)
            : check(table, (Check) constraint));
  }

  /** Returns the features of a table that MySQL's syntax cannot express. */
  public static List<String> omissions(TableSchema table) {
    List<String> omitted = new ArrayList<>();

    table.properties().keySet().stream()
        .filter(
            name ->
                !List.of(
                            TableSchema.COMMENT,
                            MySqlCollations.PROPERTY,
                            AutoId.FIRST_NUMBER,
                            TableProperty.PRIMARY_KEY_NAME.key())
                        .contains(name)
                    && ColumnProperties.columnOf(name).isEmpty())
        .forEach(name -> omitted.add("the property " + name));
    if (table.autoId() instanceof AutoId.Random
        || identities(table)
            .anyMatch(each -> each.always() || each.step() != 1 || each.start() < 1)) {
      omitted.add("the options of its identity column");
    }

    table.columns().stream()
        .filter(
            column ->
                column.isUnsigned()
                    || (column.declared() instanceof TextType text && text.padded()))
        .forEach(
            column ->
                omitted.add(
                    "that column " + column.name() + " is stored as " + column.declared().sql()));
    return omitted;
  }

  private static Stream<ColumnGenerator.Identity> identities(TableSchema table) {
    return table.columns().stream().flatMap(column -> table.identityOf(column).stream());
  }

  /** Returns the definition of a column. It names its collation unless that is the given one. */
  public static String column(ColumnDescription column, String tableCollation) {
    StringJoiner line =
        new StringJoiner(" ").add(identifier(column.name())).add(column.type().sql());
    String type = column.type().name();
    column
        .collation()
        .filter(name -> !name.equals(tableCollation))
        .ifPresent(name -> line.add("COLLATE " + name));
    column.generatedAs().ifPresent(sql -> line.add("GENERATED ALWAYS AS (" + sql + ") STORED"));
    if (!column.nullable() || type.equals("timestamp")) {
      line.add(column.nullable() ? "NULL" : "NOT NULL");
    }
    boolean showsNull =
        column.nullable()
            && column.generatedAs().isEmpty()
            && !type.endsWith("text")
            && !type.endsWith("blob");
    column
        .constantDefault()
        .map(value -> constant(value, type))
        .or(
            () ->
                column
                    .defaultExpression()
                    .map(sql -> sql.startsWith("CURRENT_TIMESTAMP") ? sql : "(" + sql + ")"))
        .or(() -> Optional.of("NULL").filter(none -> showsNull))
        .ifPresent(sql -> line.add("DEFAULT " + sql));
    column.onUpdate().ifPresent(sql -> line.add("ON UPDATE " + sql));
    if (column.autoIncrement()) {
      line.add("AUTO_INCREMENT");
    }
    if (!column.comment().isEmpty()) {
      line.add("COMMENT " + SqlQuoting.string(column.comment()));
    }
    return line.toString();
  }

  /** MySQL accepts the default of a large type only as an expression. */
  private static String constant(String value, String type) {
    if (type.equals("bit")) {
      return value;
    }
    boolean isBinary = type.endsWith("binary") || type.endsWith("blob");
    String literal = !isBinary ? SqlQuoting.string(value) : value.equals("0x") ? "''" : value;
    return type.endsWith("blob") || type.endsWith("text") || type.equals("json")
        ? "(" + (isBinary ? "" : "_utf8mb4") + literal + ")"
        : literal;
  }

  private static String foreignKey(TableSchema table, ForeignKey key) {
    String parent =
        key.parent().namespace().equals(table.namespace())
            ? identifier(key.parent().name())
            : SqlQuoting.table(key.parent());
    return "FOREIGN KEY (%s) REFERENCES %s (%s)%s%s%s"
        .formatted(
            identifiers(TableKey.columnsOf(table, key)),
            parent,
            identifiers(key.parentColumns()),
            action(" ON DELETE ", KeyRelations.action(key, ReferentialActions::onDelete)),
            action(" ON UPDATE ", KeyRelations.action(key, ReferentialActions::onUpdate)),
            key.isEnforced() ? "" : " /* NOT ENFORCED */");
  }

  private static String action(String event, String action) {
    return action.equals("NO ACTION") ? "" : event + action;
  }

  private static String check(TableSchema table, Check check) {
    return "CHECK (%s)%s"
        .formatted(
            ColumnDescription.sql(check.condition(), table),
            check.enforcement() == TableConstraint.Enforcement.NOT_ENFORCED
                ? " /*!80016 NOT ENFORCED */"
                : "");
  }
}
