package io.arrowraft.sql.binlog.capture;

import static io.arrowraft.sql.catalog.metadata.SqlQuoting.identifier;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.ChangeIterator;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.sql.binlog.event.EventHeader;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.sql.catalog.metadata.MySqlCreateTable;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Writes the events that take a consumer from one version of the catalog to the next. */
final class CatalogEvents {
  /** The size of the transactions in which the rows of a table are copied. */
  private static final long COPY_BYTES = 16 << 20;

  /**
   * One commit can change several tables. All of them complete a phase before the next one starts,
   * so that a name is freed before it is taken, and a foreign key always fits its parent.
   */
  enum Phase {
    DROP,
    /** To the new name, or to a temporary one if another table still has it. */
    RENAME,
    RENAME_FROM_TEMPORARY,
    TRUNCATE,
    DROP_CONSTRAINTS,
    ALTER,
    CREATE,
    ADD_CONSTRAINTS,
    COPY
  }

  private record Step(Phase phase, Runnable write) {}

  private final KvClient client;
  private final BinlogAppender log;
  private final RowFormat.Cache formats;
  private final Timestamp at;
  private final LoggedCatalog before;
  private final LoggedCatalog after;
  private final Map<TableName, TableSchema> oldTables;
  private final Map<TableName, TableSchema> newTables;
  private final List<Step> steps = new ArrayList<>();

  CatalogEvents(
      KvClient client,
      BinlogAppender log,
      RowFormat.Cache formats,
      Timestamp at,
      LoggedCatalog before,
      LoggedCatalog after) {
    this.client = client;
    this.log = log;
    this.formats = formats;
    this.at = at;
    this.before = before;
    this.after = after;
    this.oldTables = before.tablesByName();
    this.newTables = after.tablesByName();
  }

  void write() {
    for (String database : after.modes().keySet()) {
      if (after.isLogged(database) && before.modes().get(database) == Mode.OFF) {
        log.gap(at, "the binlog of database " + database + " was off");
        if (continues(database)) {
          ofDatabase(database, "DROP DATABASE IF EXISTS ", "");
        }
      }
    }
    after
        .databases()
        .forEach(
            (name, collation) -> {
              String former = before.databases().get(name);
              if (continues(name) && !collation.equals(former)) {
                ofDatabase(
                    name,
                    former == null ? "CREATE DATABASE IF NOT EXISTS " : "ALTER DATABASE ",
                    " " + MySqlCreateTable.collationClause(collation));
              }
            });
    planTables();
    steps.sort(Comparator.comparing(Step::phase));
    steps.forEach(step -> step.write().run());
    before.databases().keySet().stream()
        .filter(name -> after.isLogged(name) && !after.databases().containsKey(name))
        .forEach(name -> ofDatabase(name, "DROP DATABASE ", ""));
  }

  /** Consumers are expected to have what a database contains when it is turned on without data. */
  private boolean continues(String database) {
    return after.isLogged(database)
        && (before.isLogged(database) || after.modes().get(database) == Mode.ON_WITH_DATA);
  }

  private void planTables() {
    Map<TableName, TableSchema> added = new TreeMap<>();
    after.tables().values().stream()
        .filter(
            table -> continues(table.namespace()) && !before.tables().containsKey(table.tableId()))
        .forEach(table -> added.put(table.tableName(), table));
    before.tables().values().stream()
        .filter(old -> continues(old.namespace()))
        .forEach(old -> orGap(old, () -> planExisting(old, added)));
    for (TableSchema table : added.values()) {
      orGap(
          table,
          () -> {
            add(Phase.CREATE, table, definition(table, newTables));
            steps.add(new Step(Phase.COPY, () -> copy(table)));
          });
    }
  }

  /** Planning sends no request, so a retry would fail too, and would block all later changes. */
  private void orGap(TableSchema table, Runnable planning) {
    try {
      planning.run();
    } catch (RuntimeException unfit) {
      log.gap(
          at, "a change of table " + table.tableName() + " is omitted: " + RowFormat.reason(unfit));
    }
  }

  /** Removes the table's successor from {@code added} if only the rows are replaced. */
  private void planExisting(TableSchema old, Map<TableName, TableSchema> added) {
    TableSchema current = after.tables().get(old.tableId());
    TableSchema successor = added.get(old.tableName());
    if (current != null) {
      planAlteration(old, current);
    } else if (successor != null
        && definition(old, oldTables).equals(definition(successor, newTables))) {
      added.remove(old.tableName());
      replaceRows(successor);
    } else {
      add(Phase.DROP, old, "DROP TABLE " + identifier(old.name()));
    }
  }

  private void planAlteration(TableSchema old, TableSchema current) {
    TableSchema renamed = old;
    if (!old.tableName().equals(current.tableName())) {
      renamed = SchemaStep.renamed(old, current.tableName());
      TableSchema occupant = oldTables.get(current.tableName());
      if (occupant != null && after.tables().containsKey(occupant.tableId())) {
        TableName temporary = new TableName(current.namespace(), "#renamed-" + old.tableId());
        add(Phase.RENAME, current, rename(old.tableName(), temporary));
        add(Phase.RENAME_FROM_TEMPORARY, current, rename(temporary, current.tableName()));
      } else {
        add(Phase.RENAME, current, rename(old.tableName(), current.tableName()));
      }
    }
    boolean changed = !old.equals(current);
    // Whether MySQL accepts a foreign key also depends on its parent.
    if (changed
        || current.enforcedKeys().stream()
            .anyMatch(
                key -> !Objects.equals(oldTables.get(key.parent()), newTables.get(key.parent())))) {
      AlterStatements.between(
              PortableTable.of(renamed, oldTables::get), PortableTable.of(current, newTables::get))
          .forEach((phase, sql) -> add(phase, current, sql));
    }
    boolean imported =
        before.followed(old.tableId()) == null && after.followed(old.tableId()) != null;
    if (imported || (changed && AlterStatements.needsCopy(old, current))) {
      replaceRows(current);
    }
  }

  private static String rename(TableName from, TableName to) {
    return "RENAME TABLE " + SqlQuoting.table(from) + " TO " + SqlQuoting.table(to);
  }

  private static String definition(TableSchema table, Map<TableName, TableSchema> logged) {
    return PortableTable.of(table, logged::get).statement(1);
  }

  private void replaceRows(TableSchema table) {
    add(Phase.TRUNCATE, table, "TRUNCATE TABLE " + identifier(table.name()));
    steps.add(new Step(Phase.COPY, () -> copy(table)));
  }

  private void add(Phase phase, TableSchema table, String sql) {
    steps.add(new Step(phase, () -> statement(table.namespace(), sql, 0)));
  }

  private void ofDatabase(String name, String verb, String options) {
    statement(name, verb + identifier(name) + options, EventHeader.SUPPRESS_USE);
  }

  private void statement(String database, String sql, int flags) {
    try {
      log.statement(at, database, sql, flags);
    } catch (ValueException unfit) {
      log.gap(at, "a change of database " + database + " is omitted: " + unfit.getMessage());
    }
  }

  private void copy(TableSchema table) {
    KeyRange keys = TableKeys.tableRange(table.tableId());
    Iterator<CommittedChange> rows =
        new ChangeIterator(
            client, List.of(ChangeRange.state(keys.start(), keys.end(), at)), log::keepAlive);
    Optional<String> omission = Optional.empty();
    long bytes = 0;
    while (rows.hasNext()) {
      CommittedChange row = rows.next();
      if (row.value().isEmpty()) {
        continue;
      }
      RowFormat format;
      Bytes image;
      try {
        format = formats.of(table);
        image = format.image(row.key(), row.value().get()).bytes();
      } catch (RuntimeException unfit) {
        omission = Optional.of(RowFormat.omission(table, unfit));
        continue;
      }
      log.row(at, format, EventType.WRITE_ROWS, image.unsafeArray());
      bytes += image.length();
      if (bytes >= COPY_BYTES) {
        log.endTransaction();
        bytes = 0;
      }
    }
    log.endTransaction();
    omission.ifPresent(reason -> log.gap(at, reason));
  }
}
