package io.arrowraft.sql.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.sql.catalog.metadata.AutoIncrement;
import io.arrowraft.sql.parser.tree.ddl.AlterTable;
import io.arrowraft.sql.replicate.apply.ReplicaRows;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.schema.SourceDefinition;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.replicate.state.ReplicaTable.Phase;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The replicated tables while one DDL statement is applied to them. An operation whose result is
 * not certain hides its table, which is then copied again.
 */
final class ReplayedTables {
  private final Replication replication;
  private final AsyncClient client;
  private final SourceEvent.Query query;
  private final SourcePosition after;
  private final Map<String, ReplicaTable> tables;

  /**
   * @param after the position that a copy must contain to have the effect of the statement
   */
  ReplayedTables(Replication replication, SourceEvent.Query query, SourcePosition after) {
    this.replication = replication;
    this.client = replication.client();
    this.query = query;
    this.after = after;
    this.tables = new TreeMap<>(replication.tables());
  }

  Map<String, ReplicaTable> byName() {
    return tables;
  }

  void dropAll() {
    tables.clear();
  }

  boolean isLive(String name) {
    return tables.containsKey(name) && tables.get(name).phase() == Phase.LIVE;
  }

  /** Hides a table until it has been copied again. */
  void hide(String name, String reason) {
    tables.put(name, ReplicaTable.copying(after, reason));
  }

  /** Gives a table the result of a computation, or has it copied if that is impossible. */
  private void define(String name, Supplier<SourceTable> definition) {
    try {
      if (query.after().isEmpty() || !query.exact() || !TableName.isValid(name)) {
        throw new TableException("the effect of a statement is unknown");
      } else if (replication.server().lacksSnapshots(name)) {
        // The binlog does not have the session's default engine, which may ignore foreign keys.
        throw new TableException("it does not use InnoDB");
      }
      tables.put(name, ReplicaTable.live(definition.get()));
    } catch (TableException unsupported) {
      if (query.after().isPresent()) {
        // Only the entries of an index that has failed can be pending.
        replication.writes().clear();
      }
      hide(name, unsupported.getMessage());
    }
  }

  private SourceTable live(Optional<String> name) {
    return name.filter(this::isLive)
        .map(tables::get)
        .orElseThrow(() -> new TableException("a statement needs a table that is not replicated"))
        .table();
  }

  private void change(String name, UnaryOperator<SourceTable> change) {
    define(name, () -> change.apply(live(Optional.of(name))));
  }

  private SourceTable empty(SourceTable table) {
    return table.at(client.await(client.retrying(MetaCounter::takeTableId)));
  }

  /** A staged child can no longer catch up with the cascades that preceded the statement. */
  void drop(String name) {
    tables.remove(name);
    ReplicaTable.in(Phase.STAGED, tables)
        .forEach(
            (child, table) -> {
              if (table.cascades().stream()
                  .anyMatch(key -> key.parent().name().equalsIgnoreCase(name))) {
                hide(child, "its parent was dropped");
              }
            });
  }

  /** Creates an empty table. */
  void create(String name, SourceDefinition definition) {
    define(name, () -> empty(replication.schemas().create(name, definition)));
  }

  /** Creates an empty table like another one, whose name is empty if it is not replicated. */
  void createLike(String name, Optional<String> model) {
    define(
        name,
        () -> {
          SourceTable original = live(model);
          TableSchema renamed = SchemaStep.settled(original.schema(), 1, sourceName(name));
          return empty(original.with(SchemaStep.restarted(renamed)));
        });
  }

  void truncate(String name) {
    change(name, table -> empty(table.with(SchemaStep.restarted(table.schema()))));
  }

  private TableName sourceName(String name) {
    return new TableName(replication.selection().database(), name);
  }

  /** Applies the actions of a statement, except for {@code RENAME TO}. */
  void alter(String name, AlterTable statement) {
    change(
        name,
        before -> {
          SourceSchemas.Altered altered =
              replication.schemas().alter(before, statement, query.isStrict());
          if (altered.rewritesRows()) {
            return replaceIfEmpty(before, altered.table());
          }
          buildNewIndexes(name, before, altered.table().schema());
          followRenamedColumns(name, before.schema(), altered.table().schema());
          return altered.table();
        });
  }

  /**
   * Only a table without rows can be rewritten without a copy. It keeps its {@code AUTO_INCREMENT}
   * counter.
   */
  private SourceTable replaceIfEmpty(SourceTable before, SourceTable altered) {
    new ReplicaRows(before.schema(), replication.writes())
        .scan(
            (key, row) -> {
              throw new TableException("a statement has rewritten its rows");
            });
    SourceTable emptied = empty(altered);
    if (AutoIncrement.column(before.schema()).isPresent()) {
      client.transact(
          transaction -> {
            long last = client.await(MetaCounter.last(transaction, MetaKeys.rowIds(before.id())));
            return client.await(MetaCounter.skip(transaction, MetaKeys.rowIds(emptied.id()), last));
          });
    }
    return emptied;
  }

  private void buildNewIndexes(String name, SourceTable before, TableSchema schema) {
    List<IndexSchema> added =
        schema.indexes().stream()
            .filter(index -> before.schema().indexById(index.id()).isEmpty())
            .toList();
    if (!added.isEmpty()) {
      // If the process fails, no later index inherits the entries that were written so far.
      replication.update(
          all -> all.put(name, ReplicaTable.live(before.reservingIndexesOf(schema))));
      new ReplicaRows(schema, replication.writes()).backfill(added, this::commitEntries);
    }
  }

  private void followRenamedColumns(String parent, TableSchema before, TableSchema altered) {
    UnaryOperator<String> newName =
        column ->
            before
                .column(column)
                .flatMap(old -> altered.columnById(old.id()))
                .map(Column::name)
                .orElse(column);
    follow(
        parent,
        key -> key.referringTo(key.parent(), key.parentColumns().stream().map(newName).toList()));
  }

  private void commitEntries() {
    replication.checkStopped();
    try {
      replication
          .writes()
          .commit(replication.catalog(), replication.catalog().state(), replication.tables());
    } catch (InvalidRequestException rejected) {
      if (rejected.code() != ErrorCode.KEY_EXISTS) {
        throw rejected;
      }
      throw new TableException("two rows have the same key in a new index");
    }
  }

  /** Renames a table. A name is empty if it is not replicated, as in another database. */
  void rename(Optional<String> from, Optional<String> to) {
    if (!from.equals(to)) {
      to.ifPresent(name -> define(name, () -> renamed(live(from), name)));
      from.ifPresent(name -> removeOldName(name, to));
    }
  }

  private SourceTable renamed(SourceTable table, String name) {
    return table.with(SchemaStep.renamed(table.schema(), sourceName(name)));
  }

  private void removeOldName(String name, Optional<String> to) {
    if (!query.exact() || !TableName.isValid(name)) {
      // The next copy determines whether the table still exists.
      hide(name, "it may have been renamed");
      return;
    }
    tables.remove(name);
    // A parent that is no longer replicated gets a name that no pattern selects.
    TableName parent =
        to.filter(TableName::isValid)
            .map(this::sourceName)
            .orElse(new TableName("(another database or an excluded table)", name));
    follow(name, key -> key.referringTo(parent, key.parentColumns()));
  }

  /** Changes the foreign keys that refer to a table. */
  private void follow(String parent, UnaryOperator<TableConstraint.ForeignKey> edit) {
    tables.replaceAll(
        (name, child) -> {
          if (child.table() == null || child.table().schema().enforcedKeys().isEmpty()) {
            return child;
          }
          TableSchema followed =
              SchemaStep.following(child.table().schema(), sourceName(parent), edit);
          return followed.constraints().equals(child.table().schema().constraints())
              ? child
              : new ReplicaTable(
                  child.phase(), child.table().with(followed), child.since(), child.reason());
        });
  }
}
