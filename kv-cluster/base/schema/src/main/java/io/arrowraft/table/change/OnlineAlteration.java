package io.arrowraft.table.change;

import io.arrowraft.table.ChangingColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionBinder;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaExpressions;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The schemas through which a table passes from {@code before} to {@code after}, following F1 (Rae
 * et al., "Online, Asynchronous Schema Change in F1", VLDB 2013).
 *
 * <ol>
 *   <li>{@link #prepared}: writers maintain the new columns and indexes, which readers do not see.
 *   <li>{@link #validating}: writers also enforce the new constraints.
 *   <li>{@link #published}: readers see the whole change at once. Writers still maintain what it
 *       drops.
 *   <li>{@link #retired}, repeatedly: whatever readers do not see is removed.
 * </ol>
 *
 * <p>Everything that can fail precedes the third step, and the fourth also undoes the first two. An
 * alteration with many actions is therefore atomic. Columns and indexes are matched by their IDs. A
 * hidden one gets a temporary name while a visible one has its name.
 *
 * @param current the stored schema, which the results succeed
 * @param before the schema as readers see it until the change is published
 */
public record OnlineAlteration(TableSchema current, TableSchema before, TableSchema after) {
  /** Starts the name of the constraint that rejects NULLs while a column is being made NOT NULL. */
  public static final String NOT_NULL_PREFIX = "NOT NULL on ";

  private static final int STEM_LENGTH_MAX = 100;

  /**
   * Creates the alteration for a change that may be in progress.
   *
   * @param lastColumnId the highest ID that was assigned when the change began. The change then
   *     assigns the same IDs each time it is applied; likewise {@code lastIndexId}
   */
  public static OnlineAlteration of(
      TableSchema current, long lastColumnId, long lastIndexId, UnaryOperator<TableSchema> change) {
    SchemaDraft draft = new SchemaDraft(current).withoutHidden();
    draft.lastColumnId = lastColumnId;
    draft.lastIndexId = lastIndexId;
    TableSchema before = draft.build();
    return new OnlineAlteration(current, before, change.apply(before));
  }

  public boolean addsColumns() {
    return !onlyIn(after.columns(), before.columns(), Column::id).isEmpty();
  }

  public boolean addsIndexes() {
    return !onlyIn(after.indexes(), before.indexes(), IndexSchema::id).isEmpty();
  }

  /** Returns whether existing rows can violate the new schema in another way than by duplicates. */
  public boolean needsValidation() {
    return !addedConstraints().isEmpty() || !newlyRequired().isEmpty();
  }

  private List<TableConstraint> addedConstraints() {
    List<TableConstraint> existing = before.constraints();
    return after.constraints().stream()
        .filter(TableConstraint::isEnforced)
        .map(this::withFormerNames)
        .filter(constraint -> !existing.contains(constraint))
        .toList();
  }

  /** A foreign key names the columns of its parent, which may be this table. */
  private TableConstraint withFormerNames(TableConstraint constraint) {
    if (!(constraint instanceof ForeignKey key) || !key.parent().equals(after.tableName())) {
      return constraint;
    }
    return key.referringTo(
        key.parent(),
        key.parentColumns().stream()
            .map(
                name ->
                    after
                        .column(name)
                        .flatMap(column -> before.columnById(column.id()))
                        .map(Column::name)
                        .orElse(name))
            .toList());
  }

  private List<Column> newlyRequired() {
    return after.columns().stream()
        .filter(column -> !column.nullable())
        .filter(
            column ->
                before
                    .columnById(column.id())
                    .map(Column::nullable)
                    .orElse(column.originDefault().isEmpty()))
        .toList();
  }

  /** Returns the schema with the new columns and indexes in a state other than public. */
  public TableSchema prepared(SchemaState state) {
    return preparedDraft(state).build();
  }

  private SchemaDraft preparedDraft(SchemaState state) {
    SchemaDraft draft = successor(before);
    // Deleting an index entry requires the values of its columns.
    SchemaState ofColumns = state.adds() || addsIndexes() ? SchemaState.WRITE_ONLY : state;
    for (Column column : onlyIn(after.columns(), before.columns(), Column::id)) {
      // Until it is published, the column has the same value in new and in existing rows.
      Column constant =
          column.withType(column.declared(), column.nullable() || column.originDefault().isEmpty());
      hide(draft, constant.withDefault(column.originDefault()), ofColumns);
    }
    onlyIn(after.indexes(), before.indexes(), IndexSchema::id)
        .forEach(index -> hide(draft, index, state));
    return draft;
  }

  /** Returns the schema in which the new indexes are complete and the new constraints enforced. */
  public TableSchema validating() {
    SchemaDraft draft = preparedDraft(SchemaState.BACKFILL);
    TableSchema written = draft.build().asWritten();
    List<TableConstraint> added = new ArrayList<>(addedConstraints());
    added.replaceAll(
        each ->
            each instanceof ForeignKey
                ? each
                : each.map(condition -> onNarrower(condition, written)));
    for (Column column : newlyRequired()) {
      String name = written.columnById(column.id()).orElseThrow().name();
      added.add(
          new SchemaExpressions(draft.name, written.columns())
              .bind(
                  TableConstraint.check(
                      NOT_NULL_PREFIX + column.name(), RowExpression.column(name).isNotNull())));
    }
    for (TableConstraint constraint : added) {
      draft.constraints.add(
          constraint.validatingAs(unusedName(constraint.name(), constraintNames(draft))));
    }
    return draft.build();
  }

  /** Converts the values of the columns that the change widens to the types that it gives them. */
  private static RowExpression onNarrower(RowExpression node, TableSchema written) {
    if (node instanceof RowExpression.Reference used && used.fieldIds().isEmpty()) {
      DataType stored =
          ExpressionTypes.ofDeclared(written.columnById(used.columnId()).orElseThrow().declared());
      return ExpressionTypes.isSame(stored, used.type())
          ? node
          : new RowExpression.Conversion(
              new RowExpression.Reference(used.columnId(), List.of(), stored), used.type(), true);
    }
    if (node instanceof RowExpression.Declared declared) {
      // The text needs the references themselves.
      List<RowExpression> text =
          declared.text().stream()
              .map(part -> ExpressionBinder.withoutResultConversion(onNarrower(part, written)))
              .toList();
      return new RowExpression.Declared(
          onNarrower(declared.operand(), written),
          declared.dialect(),
          text,
          declared.needsTimeZone());
    }
    return node.mapOperands(operand -> onNarrower(operand, written));
  }

  /** Returns the first schema in which readers see the change. */
  public TableSchema published() {
    SchemaDraft draft = successor(after);
    for (Column column : onlyIn(before.columns(), after.columns(), Column::id)) {
      // Readers with the previous schema still need a value.
      boolean optional = column.nullable() || column.defaultValue().isPresent();
      hide(
          draft,
          optional ? column : column.withDefault(Optional.of(ColumnValue.zero(column.type()))),
          SchemaState.WRITE_ONLY);
    }
    onlyIn(before.indexes(), after.indexes(), IndexSchema::id)
        .forEach(index -> hide(draft, index, SchemaState.WRITE_ONLY));
    return draft.build();
  }

  /** Returns whether a schema has nothing that {@link #retired} would remove. */
  public static boolean isSettled(TableSchema schema) {
    return schema.evolution().columns().isEmpty()
        && schema.evolution().narrower().isEmpty()
        && schema.indexes().stream().allMatch(index -> index.state().reads())
        && schema.constraints().stream().allMatch(TableConstraint::isPublic);
  }

  /** Moves everything that readers do not see one state closer to its removal. */
  public static TableSchema retired(TableSchema schema) {
    SchemaDraft draft = new SchemaDraft(schema);
    draft.narrower.clear();
    draft.constraints.removeIf(constraint -> !constraint.isPublic());
    draft.indexes.removeIf(index -> index.state() == SchemaState.DELETE_ONLY);
    draft.indexes.replaceAll(
        index -> index.state().reads() ? index : index.withState(SchemaState.DELETE_ONLY));
    draft.hidden.removeIf(each -> each.state() == SchemaState.DELETE_ONLY);
    draft.hidden.replaceAll(
        each ->
            draft.indexes.stream().anyMatch(index -> index.columnIds().contains(each.column().id()))
                ? each
                : new ChangingColumn(each.column(), SchemaState.DELETE_ONLY));
    return draft.build();
  }

  private SchemaDraft successor(TableSchema content) {
    SchemaDraft draft = new SchemaDraft(content);
    draft.version = current.schemaVersion() + 1;
    draft.lastColumnId =
        Math.max(current.evolution().lastColumnId(), after.evolution().lastColumnId());
    draft.lastIndexId =
        Math.max(current.evolution().lastIndexId(), after.evolution().lastIndexId());
    return draft;
  }

  private static void hide(SchemaDraft draft, Column column, SchemaState state) {
    Stream<Column> all =
        Stream.concat(draft.columns.stream(), draft.hidden.stream().map(ChangingColumn::column));
    draft.hidden.add(
        new ChangingColumn(
            column.renamed(unusedName(column.name(), all.map(Column::name).toList())), state));
  }

  private static void hide(SchemaDraft draft, IndexSchema index, SchemaState state) {
    List<String> taken = new ArrayList<>(draft.indexes.stream().map(IndexSchema::name).toList());
    taken.addAll(index.unique() ? constraintNames(draft) : List.of());
    draft.indexes.add(
        new IndexSchema(
            index.id(),
            unusedName(index.name(), taken),
            index.columnIds(),
            index.unique(),
            state,
            index.prefixLengths()));
  }

  /** Unique indexes share the names of constraints. */
  private static List<String> constraintNames(SchemaDraft draft) {
    return Stream.concat(
            draft.constraints.stream().map(TableConstraint::name),
            draft.indexes.stream().filter(IndexSchema::unique).map(IndexSchema::name))
        .toList();
  }

  private static String unusedName(String wanted, List<String> taken) {
    String name = wanted;
    for (int number = 2; taken.stream().anyMatch(name::equalsIgnoreCase); number++) {
      name = wanted.substring(0, Math.min(wanted.length(), STEM_LENGTH_MAX)) + "#" + number;
    }
    return name;
  }

  private static <T> List<T> onlyIn(List<T> these, List<T> others, Function<T, Long> id) {
    Set<Long> known = others.stream().map(id).collect(Collectors.toSet());
    return these.stream().filter(each -> !known.contains(id.apply(each))).toList();
  }
}
