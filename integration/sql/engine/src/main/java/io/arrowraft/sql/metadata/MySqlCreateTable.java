package io.arrowraft.sql.metadata;

import static io.arrowraft.sql.metadata.SqlQuoting.identifier;
import static io.arrowraft.sql.metadata.SqlQuoting.identifiers;

import io.arrowraft.spark.options.TableProperty;
import io.arrowraft.sql.collation.name.MysqlCollations;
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
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Formats a table as MySQL's {@code SHOW CREATE TABLE} does. SQLAlchemy parses the text line by
 * line, so the order of the clauses and the white space matter.
 */
final class MySqlCreateTable {
  private MySqlCreateTable() {}

  static String of(TableSchema table, StatementContext context) {
    StringJoiner lines =
        new StringJoiner(
            ",\n  ",
            (table.tableName().isTemporary() ? "CREATE TEMPORARY TABLE " : "CREATE TABLE ")
                + identifier(table.name())
                + " (\n  ",
            "\n)");
    String collation = MysqlCollations.ofTable(table.properties());
    ColumnDescription.of(table).forEach(column -> lines.add(column(column, collation)));
    for (TableKey key : TableKey.of(table)) {
      String kind =
          key.isPrimary()
              ? "PRIMARY KEY"
              : (key.unique() ? "UNIQUE KEY " : "KEY ") + identifier(key.name());
      List<String> parts = new ArrayList<>(key.parts(SqlQuoting::identifier));
      for (String column : key.descendingIn(table)) {
        int position = key.columns().indexOf(column);
        parts.set(position, parts.get(position) + " DESC");
      }
      lines.add(kind + " (" + String.join(",", parts) + ")");
    }
    // MySQL lists constraints by name, and schema reflection keeps this order.
    TableKey.foreignKeys(table).stream()
        .sorted(Comparator.comparing(ForeignKey::name, String.CASE_INSENSITIVE_ORDER))
        .forEach(key -> lines.add(foreignKey(table, key)));
    KeyRelations.checks(table).stream()
        .sorted(Comparator.comparing(Check::name, String.CASE_INSENSITIVE_ORDER))
        .forEach(check -> lines.add(check(table, check)));
    long start =
        AutoIncrement.next(context, table)
            .orElseGet(
                () ->
                    identities(table)
                        .mapToLong(ColumnGenerator.Identity::start)
                        .findFirst()
                        .orElse(1));
    String comment = table.properties().get(TableSchema.COMMENT);
    return "%s ENGINE=%s%s DEFAULT CHARSET=%s COLLATE=%s%s"
        .formatted(
            lines,
            InformationSchema.ENGINE,
            start > 1 ? " AUTO_INCREMENT=" + start : "",
            MysqlCollations.characterSetOf(collation),
            collation,
            comment == null ? "" : " COMMENT=" + SqlQuoting.string(comment));
  }

  /** Returns the features of a table that MySQL's syntax cannot express. */
  static List<String> omissions(TableSchema table) {
    List<String> omitted = new ArrayList<>();

    table.properties().keySet().stream()
        .filter(
            name ->
                !List.of(
                            TableSchema.COMMENT,
                            MysqlCollations.PROPERTY,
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

  private static String column(ColumnDescription column, String tableCollation) {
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
    return "CONSTRAINT %s FOREIGN KEY (%s) REFERENCES %s (%s)%s%s%s"
        .formatted(
            identifier(key.name()),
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
    return "CONSTRAINT %s CHECK (%s)%s"
        .formatted(
            identifier(check.name()),
            ColumnDescription.sql(check.condition(), table),
            check.enforcement() == TableConstraint.Enforcement.NOT_ENFORCED
                ? " /*!80016 NOT ENFORCED */"
                : "");
  }
}
