package io.arrowraft.sql.replicate.schema;

import io.arrowraft.table.Column;
import io.arrowraft.table.SchemaEvolutionState;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A table as it is defined in the source at some position.
 *
 * @param schema has the source's names and foreign keys, and the id under which the rows are stored
 * @param characterSet the one that new columns inherit
 * @param characterSets of the string columns, by column id
 * @param hiddenColumns whether the binlog has additional trailing columns for indexes
 * @param hiddenInputs the ids of the columns that the omitted expressions of generated columns use
 * @param omissions describes the keys, defaults, expressions and checks that the schema lacks
 */
public record SourceTable(
    TableSchema schema,
    String characterSet,
    Map<Long, String> characterSets,
    boolean hiddenColumns,
    Set<Long> hiddenInputs,
    List<String> omissions) {
  public SourceTable with(TableSchema other) {
    return new SourceTable(
        other, characterSet, characterSets, hiddenColumns, hiddenInputs, omissions);
  }

  /** Returns whether the source computes a generated column from a column. */
  public boolean isInput(long columnId) {
    return hiddenInputs.contains(columnId)
        || schema.columns().stream()
            .filter(Column::isComputed)
            .map(column -> column.generator().orElseThrow().formula().orElseThrow())
            .anyMatch(formula -> formula.readsAny(List.of(columnId)));
  }

  /** Returns the same table under another id. */
  public SourceTable at(long tableId) {
    return with(SchemaStep.truncated(schema, tableId));
  }

  public long id() {
    return schema.tableId();
  }

  /** Returns the foreign keys that change rows of this table, which the binlog does not record. */
  public List<ForeignKey> cascades() {
    return schema.enforcedKeys().stream()
        .filter(
            key ->
                changesRows(key.actions().orElseThrow().onDelete())
                    || changesRows(key.actions().orElseThrow().onUpdate()))
        .toList();
  }

  public static boolean changesRows(ReferentialAction action) {
    return action == ReferentialAction.CASCADE || action == ReferentialAction.SET_NULL;
  }

  /** Returns the schema with other properties and constraints, under another name. */
  public TableSchema copy(
      TableName name,
      long version,
      Map<String, String> properties,
      List<TableConstraint> constraints) {
    return new TableSchema(
        id(),
        name,
        version,
        schema.columns(),
        schema.primaryKey(),
        schema.indexes(),
        SchemaState.PUBLIC,
        schema.autoId(),
        schema.evolution(),
        properties,
        constraints);
  }

  /** Returns the table with the ids of a later version's new indexes reserved. */
  public SourceTable reservingIndexesOf(TableSchema later) {
    SchemaEvolutionState ids = schema.evolution();
    return with(
        new TableSchema(
            id(),
            schema.tableName(),
            schema.schemaVersion(),
            schema.columns(),
            schema.primaryKey(),
            schema.indexes(),
            schema.state(),
            schema.autoId(),
            new SchemaEvolutionState(
                ids.lastColumnId(),
                later.evolution().lastIndexId(),
                ids.columns(),
                ids.narrower(),
                ids.formerlyNullable()),
            schema.properties(),
            schema.constraints()));
  }
}
