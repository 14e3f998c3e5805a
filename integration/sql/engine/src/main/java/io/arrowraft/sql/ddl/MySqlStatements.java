package io.arrowraft.sql.ddl;

import static io.arrowraft.sql.ddl.DruidTrees.optionalText;
import static io.arrowraft.sql.ddl.DruidTrees.parts;
import static io.arrowraft.sql.ddl.DruidTrees.requireOnly;
import static io.arrowraft.sql.ddl.DruidTrees.text;
import static io.arrowraft.sql.ddl.DruidTrees.unsupported;

import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLName;
import com.alibaba.druid.sql.ast.SQLStatement;
import com.alibaba.druid.sql.ast.expr.SQLIntegerExpr;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddColumn;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddConstraint;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableAddIndex;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableConvertCharSet;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDisableKeys;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropCheck;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropColumnItem;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropConstraint;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropForeignKey;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropIndex;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropKey;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableDropPrimaryKey;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableEnableKeys;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableItem;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableRename;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableRenameColumn;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableRenameIndex;
import com.alibaba.druid.sql.ast.statement.SQLAlterTableStatement;
import com.alibaba.druid.sql.ast.statement.SQLAssignItem;
import com.alibaba.druid.sql.ast.statement.SQLCreateIndexStatement;
import com.alibaba.druid.sql.ast.statement.SQLExprTableSource;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableAlgorithm;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableAlterColumn;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableChangeColumn;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableLock;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlAlterTableModifyColumn;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlCreateTableStatement;
import com.alibaba.druid.sql.dialect.mysql.ast.statement.MySqlRenameTableStatement;
import io.arrowraft.sql.collation.name.MysqlCollations;
import io.arrowraft.sql.ddl.TableElement.ColumnSpec;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.metadata.TableKey;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableChange.ColumnPosition;

/**
 * Parses MySQL's {@code CREATE TABLE}, {@code ALTER TABLE} and {@code CREATE INDEX}. Every clause
 * is checked during parsing, so that a statement that is rejected here can still be Spark's.
 */
final class MySqlStatements {
  /** The table options that only configure the storage of a MySQL server. */
  private static final Set<String> STORAGE_OPTIONS =
      Set.of(
          "ENGINE",
          "ROW_FORMAT",
          "KEY_BLOCK_SIZE",
          "AVG_ROW_LENGTH",
          "MAX_ROWS",
          "MIN_ROWS",
          "PACK_KEYS",
          "CHECKSUM",
          "DELAY_KEY_WRITE",
          "COMPRESSION",
          "STATS_PERSISTENT",
          "STATS_AUTO_RECALC",
          "STATS_SAMPLE_PAGES");

  private static final Set<String> DURABLE_ENGINES = Set.of("INNODB", "MYISAM", "ARIA", "ROCKSDB");

  private final List<String> warnings = new ArrayList<>();
  private final MySqlElements elements = new MySqlElements(warnings::add);
  private Optional<String> comment = Optional.empty();
  private Optional<String> characterSet = Optional.empty();
  private Optional<String> collation = Optional.empty();
  private Optional<Long> autoIncrement = Optional.empty();

  private MySqlStatements() {}

  static SchemaStatement parse(SqlText text) {
    MySqlStatements parser = new MySqlStatements();
    SchemaStatement statement = parser.statement(text);
    return schemas -> {
      parser.warnings.forEach(schemas::warn);
      return statement.run(schemas);
    };
  }

  private SchemaStatement statement(SqlText text) {
    int query = text.keyword(0).equals("CREATE") ? CreateAsSelect.startOfQuery(text) : -1;
    List<Token> tokens = text.tokens();
    SQLStatement node =
        DruidTrees.parse(
            query < 0
                ? tokens
                : tokens.subList(0, text.token(query - 1).is("AS") ? query - 1 : query));
    if (node instanceof MySqlCreateTableStatement create) {
      return createTable(create, query < 0 ? Optional.empty() : Optional.of(text.from(query)));
    }
    if (node instanceof SQLAlterTableStatement alter) {
      return alterTable(alter);
    }
    if (node instanceof SQLCreateIndexStatement create) {
      requireOnly(create, "indexDefinition");
      TableElement index = elements.index(create.getIndexDefinition());
      return alter(
          parts((SQLExprTableSource) create.getTable()), List.of(table -> table.add(index)));
    }
    if (node instanceof MySqlRenameTableStatement rename) {
      List<String> from = parts(rename.getItems().get(0).getName());
      List<String> to = parts(rename.getItems().get(0).getTo());
      return SchemaStatement.of(schemas -> schemas.rename(from, to));
    }
    throw unsupported(node);
  }

  private SchemaStatement createTable(MySqlCreateTableStatement node, Optional<SqlText> query) {
    requireOnly(node, "features", "tableSource", "tableElementList", "tableOptions", "comment");
    if (node.isReplace()
        || node.isIgnore()
        || node.isExternal()
        || node.isTemporary()
        || node.isDimension()) {
      throw unsupported(node);
    }
    List<String> name = parts(node.getTableSource());
    List<TableElement> all =
        node.getTableElementList().stream().flatMap(each -> elements.of(each).stream()).toList();
    comment = optionalText(node.getComment());
    node.getTableOptions().forEach(this::option);
    NewTable table =
        new NewTable(
            all,
            comment,
            MysqlCollations.declared(characterSet, collation),
            autoIncrement.orElse(1L));
    CreateMode mode = node.isIfNotExists() ? CreateMode.IF_NOT_EXISTS : CreateMode.CREATE;
    if (query.isPresent()) {
      return schemas ->
          new CreateAsSelect(schemas, query.get())
              .run(
                  name,
                  mode,
                  (target, columns) -> table.withColumns(columns).definition(target, schemas));
    }
    return SchemaStatement.of(
        schemas -> schemas.create(name, mode, target -> table.definition(target, schemas)));
  }

  private void option(SQLAssignItem option) {
    String name = option.getTarget().toString().toUpperCase(Locale.ROOT);
    SQLExpr value = option.getValue();
    if (name.equals("CHARSET") || name.equals("CHARACTER SET")) {
      characterSet = Optional.of(text(value));
      characterSet.flatMap(MySqlTypes::characterSetWarning).ifPresent(warnings::add);
    } else if (name.equals("COLLATE")) {
      collation = Optional.of(text(value));
    } else if (name.equals("COMMENT")) {
      comment = Optional.of(text(value));
    } else if (name.equals("AUTO_INCREMENT") && value instanceof SQLIntegerExpr start) {
      autoIncrement = Optional.of(Math.max(1, start.getNumber().longValue()));
    } else if (!STORAGE_OPTIONS.contains(name)
        || (name.equals("ENGINE")
            && !DURABLE_ENGINES.contains(text(value).toUpperCase(Locale.ROOT)))) {
      throw unsupported("The table option " + option);
    }
  }

  private SchemaStatement alterTable(SQLAlterTableStatement node) {
    requireOnly(node, "tableSource", "items", "tableOptions");
    List<Consumer<MySqlAlteration>> actions = new ArrayList<>();
    List<List<String>> newNames = new ArrayList<>();
    for (SQLAlterTableItem item : node.getItems()) {
      if (item instanceof SQLAlterTableRename rename) {
        newNames.add(parts(rename.getTo()));
      } else {
        actions.add(action(item));
      }
    }
    node.getTableOptions().forEach(this::option);
    if (autoIncrement.isPresent()) {
      throw SqlError.UNSUPPORTED.exception(
          "The next AUTO_INCREMENT value of a table cannot be set. Insert and delete a row with the preceding value instead.");
    }
    // The columns that the same statement adds or changes inherit the new collation.
    MysqlCollations.declared(characterSet, collation)
        .ifPresent(declared -> actions.add(0, table -> table.setCollation(declared)));
    comment.ifPresent(
        text ->
            actions.add(table -> table.apply(TableChange.setProperty(TableSchema.COMMENT, text))));
    List<String> name = parts(node.getTableSource());
    SchemaStatement changes = alter(name, actions);
    return SchemaStatement.of(
        schemas -> {
          if (!newNames.isEmpty()) {
            schemas.requireRenamable(name, newNames.get(newNames.size() - 1));
          }
          changes.run(schemas);
          if (!newNames.isEmpty()) {
            schemas.rename(name, newNames.get(newNames.size() - 1));
          }
        });
  }

  /** Returns a statement that applies actions to a table, in order. */
  static SchemaStatement alter(List<String> name, List<Consumer<MySqlAlteration>> actions) {
    return SchemaStatement.of(
        schemas ->
            schemas.alter(
                name,
                changes ->
                    actions.forEach(
                        action -> action.accept(new MySqlAlteration(changes, schemas)))));
  }

  private Consumer<MySqlAlteration> action(SQLAlterTableItem item) {
    if (item instanceof SQLAlterTableAddConstraint add) {
      requireOnly(add, "constraint");
      TableElement constraint = elements.of(add.getConstraint()).get(0);
      return table -> table.add(constraint);
    }
    if (item instanceof SQLAlterTableAddIndex add) {
      TableElement index = elements.index(add.getIndexDefinition());
      return table -> table.add(index);
    }
    if (item instanceof SQLAlterTableDropIndex drop) {
      return table -> table.dropIndex(text(drop.getIndexName()), false);
    }
    if (item instanceof SQLAlterTableDropKey drop) {
      return table -> table.dropIndex(text(drop.getKeyName()), false);
    }
    if (item instanceof SQLAlterTableDropPrimaryKey) {
      return table -> table.dropIndex(TableKey.PRIMARY, false);
    }
    if (item instanceof SQLAlterTableRenameIndex rename) {
      return table -> table.renameIndex(text(rename.getName()), text(rename.getTo()));
    }
    if (item instanceof SQLAlterTableDropForeignKey drop) {
      return table ->
          table.dropConstraint(text(drop.getIndexName()), TableConstraint.ForeignKey.class);
    }
    if (item instanceof SQLAlterTableDropCheck drop) {
      return table -> table.dropConstraint(text(drop.getCheckName()), TableConstraint.Check.class);
    }
    if (item instanceof SQLAlterTableDropConstraint drop) {
      requireOnly(drop, "constraintName");
      return table -> table.dropConstraint(text(drop.getConstraintName()));
    }
    if (item instanceof SQLAlterTableConvertCharSet convert) {
      MySqlTypes.characterSetWarning(text(convert.getCharset())).ifPresent(warnings::add);
      String converted =
          MysqlCollations.declared(
                  optionalText(convert.getCharset()), optionalText(convert.getCollate()))
              .orElseThrow();
      return table -> {
        table.setCollation(converted);
        table.columns().convertTo(converted);
      };
    }
    // Changes always run online, and indexes are always maintained.
    boolean hasNoEffect =
        item instanceof MySqlAlterTableAlgorithm
            || item instanceof MySqlAlterTableLock
            || item instanceof SQLAlterTableDisableKeys
            || item instanceof SQLAlterTableEnableKeys;
    return hasNoEffect ? table -> {} : columnAction(item);
  }

  private Consumer<MySqlAlteration> columnAction(SQLAlterTableItem item) {
    if (item instanceof SQLAlterTableAddColumn add) {
      requireOnly(add, "columns", "first", "afterColumn");
      List<TableElement> all =
          add.getColumns().stream().flatMap(each -> elements.of(each).stream()).toList();
      Optional<ColumnPosition> position = position(add.isFirst(), add.getAfterColumn());
      return table -> table.columns().addColumns(all, position);
    }
    if (item instanceof MySqlAlterTableModifyColumn modify) {
      List<TableElement> all = elements.of(modify.getNewColumnDefinition());
      Optional<ColumnPosition> position = position(modify.isFirst(), modify.getAfterColumn());
      return table -> table.columns().changeColumn(((ColumnSpec) all.get(0)).name(), all, position);
    }
    if (item instanceof MySqlAlterTableChangeColumn change) {
      String name = text(change.getColumnName());
      List<TableElement> all = elements.of(change.getNewColumnDefinition());
      Optional<ColumnPosition> position = position(change.isFirst(), change.getAfterColumn());
      return table -> table.columns().changeColumn(name, all, position);
    }
    if (item instanceof SQLAlterTableDropColumnItem drop) {
      requireOnly(drop, "columns", "cascade");
      List<String> names = DruidTrees.texts(drop.getColumns());
      return table -> names.forEach(table.columns()::dropColumn);
    }
    if (item instanceof SQLAlterTableRenameColumn rename) {
      String from = text(rename.getColumn());
      String to = text(rename.getTo());
      return table -> table.columns().renameColumn(from, to);
    }
    if (item instanceof MySqlAlterTableAlterColumn alter) {
      requireOnly(alter, "column", "dropDefault", "defaultExpr");
      String name = text(alter.getColumn());
      return table ->
          table
              .columns()
              .setDefault(
                  name, type -> MySqlExpressions.defaultValue(alter.getDefaultExpr(), type));
    }
    throw unsupported(item);
  }

  private static Optional<ColumnPosition> position(boolean first, SQLName after) {
    return first
        ? Optional.of(ColumnPosition.first())
        : optionalText(after).map(ColumnPosition::after);
  }
}
