package io.arrowraft.sql.command.ddl.table;

import io.arrowraft.sql.command.ddl.apply.DeclaredOptions;
import io.arrowraft.sql.command.ddl.apply.ElementNames;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.command.ddl.apply.TableChanges;
import io.arrowraft.sql.command.ddl.apply.UnsupportedDdl;
import io.arrowraft.sql.command.ddl.table.ElementSpec.ColumnSpec;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.ddl.AlterAction;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.parser.tree.ddl.DdlKeywords;
import io.arrowraft.sql.parser.tree.ddl.UnrecognizedClause;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.table.TableConstraint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.spark.sql.connector.catalog.TableChange;

/**
 * Translates the actions of {@code ALTER TABLE} to steps, and orders them as MySQL does. For
 * example, {@code ADD KEY k (c), DROP KEY k, ADD c INT} drops the old key, adds the column, and
 * then adds the new key.
 */
public final class AlterTableSteps implements AlterAction.Visitor<List<AlterTableSteps.Step>> {
  /** The order of the steps. Within a phase, they keep the order of the text. */
  enum Phase {
    /** The columns that the same statement adds or changes inherit a new collation. */
    COLLATION,
    DROP_KEYS,
    /** Drops a column whose name an earlier action reuses, as in {@code CHANGE a b INT, DROP b}. */
    DROP_REPLACED_COLUMNS,
    COLUMNS,
    ADD_KEYS,
    OPTIONS
  }

  /** One change of the table. */
  record Step(Phase phase, Consumer<MySqlAlteration> change) {}

  private final Consumer<String> warnings;
  private final MySqlElements elements;

  /** The names that the actions so far have given to columns. */
  private final List<String> newColumnNames = new ArrayList<>();

  private AlterTableSteps(Consumer<String> warnings) {
    this.warnings = warnings;
    this.elements = new MySqlElements(warnings);
  }

  public static SchemaStatement of(AlterTable statement, Consumer<String> warnings) {
    List<Step> steps = new AlterTableSteps(warnings).orderedSteps(statement);
    List<String> name = statement.name().parts();
    Optional<List<String>> newName = statement.newName().map(QualifiedName::parts);
    return SchemaStatement.of(
        schemas -> {
          newName.ifPresent(target -> schemas.requireRenamable(name, target));
          schemas.alter(name, changes -> applyAll(steps, changes, schemas));
          newName.ifPresent(target -> schemas.rename(name, target));
        });
  }

  private static void applyAll(List<Step> steps, TableChanges changes, SchemaExecutor schemas) {
    MySqlAlteration table = new MySqlAlteration(changes, schemas);
    steps.forEach(step -> step.change().accept(table));
    new DependentExpressions(table, changes, schemas).retranslate();
  }

  private List<Step> orderedSteps(AlterTable statement) {
    List<Step> steps = new ArrayList<>();
    statement.actions().forEach(action -> steps.addAll(action.accept(this)));
    DeclaredOptions options = new DeclaredOptions(statement.options(), warnings);
    steps.add(
        new Step(Phase.COLLATION, table -> options.collation().ifPresent(table::setCollation)));
    steps.add(
        new Step(Phase.OPTIONS, table -> options.propertyChanges().forEach(table::setProperty)));
    steps.add(
        new Step(
            Phase.OPTIONS, table -> options.autoIncrement().ifPresent(table::setAutoIncrement)));
    steps.sort(Comparator.comparing(Step::phase));
    return steps;
  }

  @Override
  public List<Step> visitAddElements(AlterAction.AddElements action) {
    List<Step> steps = new ArrayList<>();
    Optional<TableChange.ColumnPosition> position =
        action.position().map(AlterTableSteps::position);
    for (ElementSpec element : elements.resolve(action.elements())) {
      if (element instanceof ColumnSpec column) {
        newColumnNames.add(column.name());
        steps.add(new Step(Phase.COLUMNS, table -> table.columns().addColumn(column, position)));
      } else {
        steps.add(new Step(Phase.ADD_KEYS, table -> table.add(element)));
      }
    }
    return steps;
  }

  @Override
  public List<Step> visitChangeColumn(AlterAction.ChangeColumn action) {
    ColumnSpec column = elements.column(action.column());
    List<ElementSpec> constraints = elements.constraintsOf(action.column());
    Optional<TableChange.ColumnPosition> position =
        action.position().map(AlterTableSteps::position);
    newColumnNames.add(column.name());
    return during(
        Phase.COLUMNS,
        table -> table.columns().changeColumn(action.oldName(), column, constraints, position));
  }

  @Override
  public List<Step> visitRenameColumn(AlterAction.RenameColumn action) {
    newColumnNames.add(action.newName());
    return during(
        Phase.COLUMNS, table -> table.columns().renameColumn(action.name(), action.newName()));
  }

  @Override
  public List<Step> visitDropColumn(AlterAction.DropColumn action) {
    boolean isReplaced = ElementNames.contains(newColumnNames, action.name());
    return during(
        isReplaced ? Phase.DROP_REPLACED_COLUMNS : Phase.COLUMNS,
        table -> table.columns().dropColumn(action.name()));
  }

  @Override
  public List<Step> visitSetDefault(AlterAction.SetDefault action) {
    Optional<Expr> value = action.value().flatMap(MySqlElements::valueOf);
    return during(Phase.COLUMNS, table -> table.columns().setDefault(action.column(), value));
  }

  /** Every column is visible, so the step only checks that it exists. */
  @Override
  public List<Step> visitSetColumnVisibility(AlterAction.SetColumnVisibility action) {
    elements.checkAttribute(action.visibility());
    return during(Phase.COLUMNS, table -> table.column(action.column()));
  }

  /** Every index is visible, so the step only checks that it exists. */
  @Override
  public List<Step> visitSetKeyVisibility(AlterAction.SetKeyVisibility action) {
    elements.checkOption(action.visibility());
    return during(Phase.ADD_KEYS, table -> table.key(action.name()));
  }

  @Override
  public List<Step> visitRenameKey(AlterAction.RenameKey action) {
    return during(Phase.ADD_KEYS, table -> table.renameIndex(action.name(), action.newName()));
  }

  @Override
  public List<Step> visitDropKey(AlterAction.DropKey action) {
    return during(Phase.DROP_KEYS, table -> table.dropIndex(action.name(), action.ifExists()));
  }

  @Override
  public List<Step> visitDropConstraint(AlterAction.DropConstraint action) {
    String name = action.name();
    return during(
        Phase.DROP_KEYS,
        switch (action.kind()) {
          case FOREIGN_KEY -> table -> table.dropConstraint(name, TableConstraint.ForeignKey.class);
          case CHECK -> table -> table.dropConstraint(name, TableConstraint.Check.class);
          case CONSTRAINT -> table -> table.dropConstraint(name);
        });
  }

  @Override
  public List<Step> visitEnforceCheck(AlterAction.EnforceCheck action) {
    return during(Phase.ADD_KEYS, table -> table.enforce(action.name(), action.enforced()));
  }

  @Override
  public List<Step> visitConvertTo(AlterAction.ConvertTo action) {
    String collation = new DeclaredOptions(action.target(), warnings).collation().orElseThrow();
    return during(
        Phase.COLUMNS,
        table -> {
          table.setCollation(collation);
          table.columns().convertTo(collation);
        });
  }

  /** The table is renamed after all steps. */
  @Override
  public List<Step> visitRenameTo(AlterAction.RenameTo action) {
    return List.of();
  }

  /**
   * The options of all actions are combined, because {@code CHARSET a, COLLATE b} is one setting.
   */
  @Override
  public List<Step> visitSetOptions(AlterAction.SetOptions action) {
    return List.of();
  }

  @Override
  public List<Step> visitChangePartitions(AlterAction.ChangePartitions action) {
    throw UnsupportedDdl.feature("ALTER TABLE ... " + action.operation() + " PARTITION");
  }

  @Override
  public List<Step> visitStorageAction(AlterAction.StorageAction action) {
    return switch (action) {
      // Indexes are always maintained, and rows are always validated.
      case DISABLE_KEYS, ENABLE_KEYS, WITH_VALIDATION, WITHOUT_VALIDATION, FORCE -> List.of();
      case ORDER_BY -> {
        warnings.accept("ORDER BY is ignored: rows are stored in the order of their primary key.");
        yield List.of();
      }
      case REMOVE_PARTITIONING,
          DISCARD_TABLESPACE,
          IMPORT_TABLESPACE,
          SECONDARY_LOAD,
          SECONDARY_UNLOAD ->
          throw UnsupportedDdl.feature("ALTER TABLE ... " + DdlKeywords.of(action));
    };
  }

  @Override
  public List<Step> visitUnrecognizedClause(UnrecognizedClause action) {
    throw action.syntaxError();
  }

  private static List<Step> during(Phase phase, Consumer<MySqlAlteration> change) {
    return List.of(new Step(phase, change));
  }

  private static TableChange.ColumnPosition position(AlterAction.Position position) {
    return position
        .after()
        .map(TableChange.ColumnPosition::after)
        .orElseGet(TableChange.ColumnPosition::first);
  }
}
