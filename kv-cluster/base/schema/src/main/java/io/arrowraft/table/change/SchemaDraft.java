package io.arrowraft.table.change;

import io.arrowraft.table.ChangingColumn;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaEvolutionState;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A mutable copy of a schema, which is validated when it is built. */
final class SchemaDraft {
  private final TableSchema from;
  long tableId;
  TableName name;
  long version;
  SchemaState state;
  long lastColumnId;
  long lastIndexId;
  final List<Column> columns;
  final List<IndexSchema> indexes;
  final List<TableConstraint> constraints;
  final Map<String, String> properties;
  final List<ChangingColumn> hidden;
  final List<Column> narrower;
  final List<Long> formerlyNullable;

  /** Starts the next version of a schema. */
  SchemaDraft(TableSchema from) {
    this.from = from;
    tableId = from.tableId();
    name = from.tableName();
    version = from.schemaVersion() + 1;
    state = from.state();
    lastColumnId = from.evolution().lastColumnId();
    lastIndexId = from.evolution().lastIndexId();
    columns = new ArrayList<>(from.columns());
    indexes = new ArrayList<>(from.indexes());
    constraints = new ArrayList<>(from.constraints());
    properties = new TreeMap<>(from.properties());
    hidden = new ArrayList<>(from.evolution().columns());
    narrower = new ArrayList<>(from.evolution().narrower());
    formerlyNullable = new ArrayList<>(from.evolution().formerlyNullable());
  }

  /** Removes everything that readers do not see. */
  SchemaDraft withoutHidden() {
    indexes.removeIf(index -> !index.state().reads());
    constraints.removeIf(constraint -> !constraint.isPublic());
    hidden.clear();
    narrower.clear();
    return this;
  }

  /** Replaces the foreign keys to a table. */
  void editKeysTo(TableName parent, UnaryOperator<ForeignKey> edit) {
    constraints.replaceAll(
        each ->
            each instanceof ForeignKey key && key.parent().equals(parent) ? edit.apply(key) : each);
  }

  TableSchema build() {
    return new TableSchema(
        tableId,
        name,
        version,
        columns,
        from.primaryKey(),
        indexes,
        state,
        from.autoId(),
        new SchemaEvolutionState(lastColumnId, lastIndexId, hidden, narrower, formerlyNullable),
        properties,
        constraints);
  }
}
