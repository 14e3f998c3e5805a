package io.arrowraft.sql.command.ddl;

import static io.arrowraft.sql.command.ddl.DdlCommands.unsupported;

import io.arrowraft.sql.catalog.metadata.TableKey;
import io.arrowraft.sql.command.ddl.TableElement.ColumnSpec;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableChange.ColumnPosition;

/** Parses MySQL's {@code CREATE TABLE}, {@code ALTER TABLE} and {@code CREATE INDEX}. */
final class MySqlStatements {
  private static final Set<String> QUERY_STARTS = Set.of("SELECT", "WITH", "VALUES", "TABLE");

  /** The order in which MySQL applies the actions of one {@code ALTER TABLE}. */
  private enum Phase {
    DROP_KEYS,
    /** Drops the columns whose names an earlier action gives to other columns. */
    DROP_REPLACED_COLUMNS,
    COLUMNS,
    ADD_KEYS
  }

  private final SqlText text;
  private final TokenCursor in;
  private final List<String> warnings = new ArrayList<>();
  private final MySqlElements elements;
  private final TableOptions options;
  private final Map<Phase, List<Consumer<MySqlAlteration>>> actions = new EnumMap<>(Phase.class);
  private final List<String> newColumnNames = new ArrayList<>();
  private List<String> newName;

  /** The cursor is located before the word {@code TABLE}, or before the kind of an index. */
  MySqlStatements(SqlText text, TokenCursor in) {
    this.text = text;
    this.in = in;
    this.elements = new MySqlElements(text, in, warnings::add);
    this.options = new TableOptions(in, warnings::add);
  }

  SchemaStatement parse() {
    String verb = text.keyword(0);
    SchemaStatement statement;
    if (verb.equals("CREATE") && !in.at("TABLE")) {
      statement = createIndex();
    } else {
      in.expect("TABLE");
      statement =
          switch (verb) {
            case "ALTER" -> alterTable();
            case "COMMENT" -> commentOnTable();
            default -> createTable();
          };
    }
    in.expectEnd();
    return schemas -> {
      warnings.forEach(schemas::warn);
      return statement.run(schemas);
    };
  }

  private SchemaStatement createIndex() {
    boolean unique = elements.indexKind();
    if (!in.accept("INDEX")) {
      throw in.error("expected DATABASE, TABLE, VIEW or INDEX");
    }
    String name = in.identifier();
    elements.indexOptions();
    in.expect("ON");
    List<String> table = in.qualifiedName();
    TableElement index = elements.index(Optional.of(name), unique);
    skipAlgorithmAndLock(in);
    return alter(table, List.of(altered -> altered.add(index)));
  }

  /** Returns whether it skipped a clause. They have no effect, because the server chooses both. */
  static boolean skipAlgorithmAndLock(TokenCursor in) {
    int start = in.position();
    while (!in.acceptAny("ALGORITHM", "LOCK").isEmpty()) {
      in.accept("=");
      in.expectAny("DEFAULT", "INSTANT", "INPLACE", "COPY", "NONE", "SHARED", "EXCLUSIVE");
    }
    return in.position() > start;
  }

  private SchemaStatement createTable() {
    CreateMode mode =
        text.keyword(0).equals("REPLACE") || text.keyword(1).equals("OR")
            ? CreateMode.replacing(text.keyword(1).equals("OR"))
            : CreateMode.creating(in.accept("IF", "NOT", "EXISTS"));
    List<String> name = in.qualifiedName();
    List<TableElement> declared = in.at("(") && !atQuery() ? elements.list() : List.of();
    boolean more = options.read();
    while (more && in.accept(",")) {
      more = options.read();
    }
    NewTable table = new NewTable(declared, options);
    if (in.atEnd()) {
      return SchemaStatement.of(
          schemas -> schemas.create(name, mode, target -> table.definition(target, schemas)));
    } else if (in.at("IGNORE") || in.at("REPLACE")) {
      throw unsupported("CREATE TABLE ... " + in.peek().keyword() + " SELECT");
    }
    in.accept("AS");
    if (!atQuery()) {
      throw in.error("expected a table option or a query");
    }
    SqlText query = text.from(in.position());
    in.rest();
    return schemas ->
        new CreateAsSelect(schemas, query)
            .run(name, mode, (target, plan) -> table.definition(target, plan, schemas));
  }

  private boolean atQuery() {
    int ahead = 0;
    while (in.peek(ahead).is("(")) {
      ahead++;
    }
    return QUERY_STARTS.contains(in.peek(ahead).keyword());
  }

  private SchemaStatement commentOnTable() {
    List<String> name = in.qualifiedName();
    in.expect("IS");
    TableChange change =
        TableChange.setProperty(TableSchema.COMMENT, in.accept("NULL") ? "" : in.string());
    return alter(name, List.of(table -> table.apply(change)));
  }

  private SchemaStatement alterTable() {
    List<String> name = in.qualifiedName();
    if (in.at("DROP", "PARTITION", "(")) {
      return MaintenanceStatements.deletePartitions("ALTER TABLE", name, in.rest());
    }
    for (boolean more = !in.atEnd(); more; more = in.accept(",")) {
      if (!options.read() && !skipAlgorithmAndLock(in)) {
        action();
      }
    }
    List<Consumer<MySqlAlteration>> all = new ArrayList<>();
    // The columns that the same statement adds or changes inherit the new collation.
    options.collation().ifPresent(declared -> all.add(table -> table.setCollation(declared)));
    actions.values().forEach(all::addAll);
    options
        .properties()
        .forEach(
            (key, value) -> all.add(table -> table.apply(TableChange.setProperty(key, value))));
    options.autoIncrement().ifPresent(next -> all.add(table -> table.setAutoIncrement(next)));
    SchemaStatement changes = alter(name, all);
    return newName == null
        ? changes
        : SchemaStatement.of(
            schemas -> {
              schemas.requireRenamable(name, newName);
              changes.run(schemas);
              schemas.rename(name, newName);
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

  private void during(Phase phase, Consumer<MySqlAlteration> action) {
    actions.computeIfAbsent(phase, any -> new ArrayList<>()).add(action);
  }

  private void action() {
    if (in.peek(1).is("PARTITION")
        || in.peek(1).is("PARTITIONING")
        || in.peek(1).is("TABLESPACE")) {
      throw unsupported("ALTER TABLE ... " + in.peek().keyword() + " " + in.peek(1).keyword());
    }
    switch (in.acceptAny(
        "ADD", "DROP", "MODIFY", "CHANGE", "ALTER", "RENAME", "CONVERT", "SET", "UNSET")) {
      case "ADD" -> add();
      case "DROP" -> drop();
      case "MODIFY" -> change(false);
      case "CHANGE" -> change(true);
      case "ALTER" -> alterElement();
      case "RENAME" -> rename();
      case "CONVERT" -> convert();
      case "SET", "UNSET" -> properties(in.peek(-1).is("UNSET"));
      default -> actionWithoutEffect();
    }
  }

  /** Indexes are always maintained, rows always validated, and always stored in key order. */
  private void actionWithoutEffect() {
    if (!in.acceptAny("DISABLE", "ENABLE").isEmpty()) {
      in.expect("KEYS");
    } else if (!in.acceptAny("WITH", "WITHOUT").isEmpty()) {
      in.expect("VALIDATION");
    } else if (in.accept("ORDER", "BY")) {
      in.until();
      warnings.add("ORDER BY is ignored: rows are stored in the order of their primary key.");
    } else if (!in.accept("FORCE")) {
      throw in.error("expected an action such as ADD, DROP or MODIFY, or a table option");
    }
  }

  private void add() {
    boolean isColumn = in.accept("COLUMN");
    List<TableElement> added =
        in.at("(") ? elements.list() : isColumn ? elements.column() : elements.element();
    Optional<ColumnPosition> position = position();
    for (TableElement element : added) {
      if (element instanceof ColumnSpec column) {
        newColumnNames.add(column.name());
        during(Phase.COLUMNS, table -> table.columns().addColumn(column, position));
      } else {
        during(Phase.ADD_KEYS, table -> table.add(element));
      }
    }
  }

  private Optional<ColumnPosition> position() {
    if (in.accept("FIRST")) {
      return Optional.of(ColumnPosition.first());
    }
    return in.accept("AFTER")
        ? Optional.of(ColumnPosition.after(in.identifier()))
        : Optional.empty();
  }

  private void drop() {
    String kind =
        in.acceptAny("PRIMARY", "FOREIGN", "INDEX", "KEY", "CHECK", "CONSTRAINT", "COLUMN");
    if (kind.equals("PRIMARY") || kind.equals("FOREIGN")) {
      in.expect("KEY");
    }
    String name = kind.equals("PRIMARY") ? TableKey.PRIMARY : in.identifier();
    switch (kind) {
      case "PRIMARY", "INDEX", "KEY" ->
          during(Phase.DROP_KEYS, table -> table.dropIndex(name, false));
      case "FOREIGN" ->
          during(
              Phase.DROP_KEYS,
              table -> table.dropConstraint(name, TableConstraint.ForeignKey.class));
      case "CHECK" ->
          during(Phase.DROP_KEYS, table -> table.dropConstraint(name, TableConstraint.Check.class));
      case "CONSTRAINT" -> during(Phase.DROP_KEYS, table -> table.dropConstraint(name));
      default -> {
        in.acceptAny("CASCADE", "RESTRICT");
        during(
            ElementNames.contains(newColumnNames, name)
                ? Phase.DROP_REPLACED_COLUMNS
                : Phase.COLUMNS,
            table -> table.columns().dropColumn(name));
      }
    }
  }

  private void change(boolean renames) {
    in.accept("COLUMN");
    String name = renames ? in.identifier() : in.peek().text();
    List<TableElement> definition = elements.column();
    newColumnNames.add(((ColumnSpec) definition.get(0)).name());
    Optional<ColumnPosition> position = position();
    during(Phase.COLUMNS, table -> table.columns().changeColumn(name, definition, position));
  }

  private void alterElement() {
    String kind = in.acceptAny("INDEX", "CHECK", "CONSTRAINT", "COLUMN");
    String name = in.identifier();
    if (kind.equals("INDEX")) {
      elements.indexOptions();
      during(Phase.ADD_KEYS, table -> table.key(name));
    } else if (kind.equals("CHECK") || kind.equals("CONSTRAINT")) {
      boolean enforced = !in.accept("NOT");
      in.expect("ENFORCED");
      during(Phase.ADD_KEYS, table -> table.enforce(name, enforced));
    } else if (in.at("SET", "INVISIBLE")) {
      throw unsupported("An invisible column");
    } else if (in.accept("SET", "VISIBLE")) {
      during(Phase.COLUMNS, table -> table.column(name));
    } else {
      boolean sets = in.expectAny("SET", "DROP").equals("SET");
      in.expect("DEFAULT");
      Optional<Expr> value = sets ? elements.defaultValue() : Optional.empty();
      during(Phase.COLUMNS, table -> table.columns().setDefault(name, value));
    }
  }

  private void rename() {
    String kind = in.acceptAny("COLUMN", "INDEX", "KEY");
    if (kind.isEmpty()) {
      in.acceptAny("TO", "AS", "=");
      newName = in.qualifiedName();
      return;
    }
    String from = in.identifier();
    in.expect("TO");
    String to = in.identifier();
    if (kind.equals("COLUMN")) {
      newColumnNames.add(to);
      during(Phase.COLUMNS, table -> table.columns().renameColumn(from, to));
    } else {
      during(Phase.ADD_KEYS, table -> table.renameIndex(from, to));
    }
  }

  private void convert() {
    in.expect("TO");
    TableOptions target = new TableOptions(in, warnings::add);
    target.read();
    String collation = target.collation().orElseThrow(() -> in.error("expected CHARACTER SET"));
    during(
        Phase.COLUMNS,
        table -> {
          table.setCollation(collation);
          table.columns().convertTo(collation);
        });
  }

  private void properties(boolean unset) {
    in.expect("TBLPROPERTIES");
    in.accept("IF", "EXISTS");
    TableOptions.properties(in, unset)
        .forEach(
            (key, value) ->
                during(
                    Phase.COLUMNS,
                    table ->
                        table.apply(
                            unset
                                ? TableChange.removeProperty(key)
                                : TableChange.setProperty(key, value.orElseThrow()))));
  }
}
