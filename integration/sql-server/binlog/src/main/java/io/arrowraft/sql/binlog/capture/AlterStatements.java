package io.arrowraft.sql.binlog.capture;

import static io.arrowraft.sql.catalog.metadata.SqlQuoting.identifier;

import io.arrowraft.sql.binlog.capture.CatalogEvents.Phase;
import io.arrowraft.sql.catalog.metadata.ColumnDescription;
import io.arrowraft.sql.catalog.metadata.MySqlCreateTable;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Derives the {@code ALTER TABLE} statements between two schemas that have the same name and id.
 */
final class AlterStatements {
  private final MySqlCreateTable before;
  private final MySqlCreateTable after;

  /**
   * MySQL needs separate statements to reuse the name of a constraint, and to give the existing
   * rows another value than a column's default. Each list has the clauses of one statement.
   */
  private final List<String> first = new ArrayList<>();

  private final List<String> main = new ArrayList<>();
  private final List<String> last = new ArrayList<>();

  private AlterStatements(MySqlCreateTable before, MySqlCreateTable after) {
    this.before = before;
    this.after = after;
  }

  /** Returns no statement if only hidden parts of the schema have changed. */
  static Map<Phase, String> between(MySqlCreateTable before, MySqlCreateTable after) {
    AlterStatements changes = new AlterStatements(before, after);
    changes.columns();
    changes.keys();
    changes.constraints();
    changes.options();
    Map<Phase, String> statements = new EnumMap<>(Phase.class);
    Map.of(
            Phase.DROP_CONSTRAINTS,
            changes.first,
            Phase.ALTER,
            changes.main,
            Phase.ADD_CONSTRAINTS,
            changes.last)
        .forEach(
            (phase, clauses) -> {
              if (!clauses.isEmpty()) {
                statements.put(
                    phase,
                    "ALTER TABLE "
                        + identifier(after.table().name())
                        + " "
                        + String.join(", ", clauses));
              }
            });
    return statements;
  }

  /** Returns whether the statements may fail for the existing rows, or give them other values. */
  static boolean needsCopy(TableSchema before, TableSchema after) {
    return after.columns().stream()
        .anyMatch(
            column ->
                before
                    .columnById(column.id())
                    .map(
                        old ->
                            hasMoreDigits(old, column)
                                || (!old.declared().equals(column.declared())
                                    && (old.type().isNested()
                                        || (PortableTable.isLatin1(column)
                                            && !PortableTable.isLatin1(old))
                                        || (old.declared() instanceof TextType text
                                            && text.padded()))))
                    .orElseGet(
                        () ->
                            column.originDefault().isPresent() && !hasExactOrigin(after, column)));
  }

  /** A consumer has rounded the digits that Spark or Java stored beyond the former precision. */
  private static boolean hasMoreDigits(Column before, Column after) {
    DeclaredType old = DeclaredType.of(before);
    return old.name().matches("datetime|timestamp|time")
        && DeclaredType.of(after).timePrecision() > old.timePrecision();
  }

  /** MySQL prints six digits of a float. */
  private static boolean hasExactOrigin(TableSchema table, Column added) {
    Optional<String> text = origin(table, added).constantDefault();
    return text.isPresent()
        && (!(added.originDefault().orElseThrow() instanceof Float exact)
            || exact.equals(Float.valueOf(text.get())));
  }

  /** Describes a new column with the value of the existing rows as its default. */
  private static ColumnDescription origin(TableSchema table, Column added) {
    return PortableTable.column(
        table, added.withGenerator(Optional.empty()).withDefault(added.originDefault()));
  }

  private void columns() {
    TableSchema old = before.table();
    List<Column> columns = after.table().columns();
    List<Long> order = new ArrayList<>();
    for (Column column : old.columns()) {
      if (after.table().columnById(column.id()).isPresent()) {
        order.add(column.id());
      } else {
        main.add("DROP COLUMN " + identifier(column.name()));
      }
    }
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      String position = "";
      if (order.indexOf(column.id()) != i) {
        order.remove(Long.valueOf(column.id()));
        order.add(i, column.id());
        position = i == 0 ? " FIRST" : " AFTER " + identifier(columns.get(i - 1).name());
      }
      String definition = definition(after.columns().get(i));
      int former = old.indexOf(column.id());
      String initial = definition;
      if (former < 0) {
        initial = definition(origin(after.table(), column));
        main.add("ADD COLUMN " + initial + position);
      } else if (!position.isEmpty()
          || !definition.equals(definition(before.columns().get(former)))) {
        // MySQL rejects a default such as uuid() in a statement that adds any column.
        if (column.hasDefaultExpression()) {
          initial =
              definition(
                  PortableTable.column(after.table(), column.withGenerator(Optional.empty())));
        }
        main.add(
            "CHANGE COLUMN "
                + identifier(old.columns().get(former).name())
                + " "
                + initial
                + position);
      }
      if (!initial.equals(definition)) {
        last.add("MODIFY COLUMN " + definition);
      }
    }
  }

  private static String definition(ColumnDescription column) {
    return MySqlCreateTable.column(column, "");
  }

  private void keys() {
    Map<String, TableKey> old = keysByContent(before);
    Map<String, TableKey> current = keysByContent(after);
    Predicate<String> kept =
        content ->
            old.containsKey(content)
                && current.containsKey(content)
                && old.get(content).columns().stream().noneMatch(this::isNameReused);
    old.forEach(
        (content, key) -> {
          if (!kept.test(content)) {
            main.add(
                0, key.isPrimary() ? "DROP PRIMARY KEY" : "DROP INDEX " + identifier(key.name()));
          }
        });
    current.forEach(
        (content, key) -> {
          if (!kept.test(content)) {
            main.add("ADD " + after.key(key, SqlQuoting::identifier));
          }
        });
  }

  /** MySQL can move a renamed column's indexes to a new column that takes its former name. */
  private boolean isNameReused(String formerName) {
    return after.table().columns().stream()
        .anyMatch(
            column ->
                column.name().equalsIgnoreCase(formerName)
                    && before.table().columnById(column.id()).isEmpty());
  }

  /** Uses the ids of the columns, so that renaming a column does not rebuild its indexes. */
  private static Map<String, TableKey> keysByContent(MySqlCreateTable table) {
    Map<String, TableKey> keys = new LinkedHashMap<>();
    table
        .keys()
        .forEach(
            key ->
                keys.put(
                    table.key(key, name -> "#" + table.table().column(name).orElseThrow().id()),
                    key));
    return keys;
  }

  private void constraints() {
    before
        .constraints()
        .forEach(
            (name, constraint) -> {
              if (!isKept(name)) {
                first.add(
                    (constraint instanceof TableConstraint.Check
                            ? "DROP CHECK "
                            : "DROP FOREIGN KEY ")
                        + identifier(name));
              }
            });
    after.constraints().keySet().stream()
        .filter(name -> !isKept(name))
        .forEach(name -> last.add("ADD " + after.constraint(name)));
  }

  private boolean isKept(String constraint) {
    return before.constraints().containsKey(constraint)
        && after.constraints().containsKey(constraint)
        && before.constraint(constraint).equals(after.constraint(constraint));
  }

  private void options() {
    if (!before.collation().equals(after.collation())) {
      main.add(MySqlCreateTable.collationClause(after.collation()));
    }
    String comment = after.comment().orElse("");
    if (!comment.equals(before.comment().orElse(""))) {
      main.add("COMMENT=" + SqlQuoting.string(comment));
    }
  }
}
