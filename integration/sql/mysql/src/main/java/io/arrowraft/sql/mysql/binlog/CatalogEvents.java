package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.metadata.SqlQuoting.identifier;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.ChangeIterator;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.sql.binlog.BinlogRecords.Mode;
import io.arrowraft.sql.metadata.MySqlCreateTable;
import io.arrowraft.sql.metadata.PortableTable;
import io.arrowraft.sql.metadata.SqlQuoting;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.TableKeys;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Writes the events that take a consumer from one version of the catalog to the next. */
record CatalogEvents(KvClient client, BinlogAppender log, RowFormat.Cache formats, Timestamp at) {
  /** The size of the transactions in which the rows of a table are copied. */
  private static final long COPY_BYTES = 16 << 20;

  void write(LoggedCatalog before, LoggedCatalog after) {
    for (String database : after.modes().keySet()) {
      if (after.isLogged(database) && before.modes().get(database) == Mode.OFF) {
        log.gap(at, "the binlog of database " + database + " was off");
      }
    }
    // Consumers are expected to have what a database contains when it is turned on without data.
    Predicate<String> continues =
        database ->
            after.isLogged(database)
                && (before.isLogged(database) || after.modes().get(database) == Mode.ON_WITH_DATA);
    after
        .databases()
        .forEach(
            (name, collation) -> {
              String former = before.databases().get(name);
              if (continues.test(name) && !collation.equals(former)) {
                ofDatabase(
                    name,
                    former == null ? "CREATE DATABASE IF NOT EXISTS " : "ALTER DATABASE ",
                    " " + MySqlCreateTable.collationClause(collation));
              }
            });
    Map<Long, TableSchema> known = new TreeMap<>();
    Stream.concat(
            before.tables().values().stream().filter(table -> continues.test(table.namespace())),
            after.tables().values().stream().filter(table -> !continues.test(table.namespace())))
        .forEach(table -> known.put(table.tableId(), table));
    tables(known, before, after);
    before.databases().keySet().stream()
        .filter(name -> after.isLogged(name) && !after.databases().containsKey(name))
        .forEach(name -> ofDatabase(name, "DROP DATABASE ", ""));
  }

  /** Takes the tables that consumers have, by id, to those of {@code after}. */
  private void tables(Map<Long, TableSchema> known, LoggedCatalog before, LoggedCatalog after) {
    Map<TableName, TableSchema> added = new TreeMap<>();
    after.tables().values().stream()
        .filter(table -> !known.containsKey(table.tableId()))
        .forEach(table -> added.put(table.tableName(), table));
    known.forEach(
        (id, old) ->
            orGap(
                old,
                () -> {
                  TableSchema current = after.tables().get(id);
                  TableSchema successor = added.get(old.tableName());
                  if (current != null) {
                    boolean imported =
                        before.tables().containsKey(id)
                            && before.followed(id) == null
                            && after.followed(id) != null;
                    alter(old, current, imported);
                  } else if (successor != null && definition(old).equals(definition(successor))) {
                    replaceRows(added.remove(old.tableName()));
                  } else {
                    statement(old, "DROP TABLE " + identifier(old.name()));
                  }
                }));
    added
        .values()
        .forEach(
            table ->
                orGap(
                    table,
                    () -> {
                      statement(table, definition(table));
                      copy(table);
                    }));
  }

  private void alter(TableSchema old, TableSchema current, boolean imported) {
    boolean changed = !old.equals(current);
    if (changed) {
      TableSchema renamed = old;
      if (!old.tableName().equals(current.tableName())) {
        statement(
            current,
            "RENAME TABLE "
                + SqlQuoting.table(old.tableName())
                + " TO "
                + SqlQuoting.table(current.tableName()));
        renamed = SchemaStep.renamed(old, current.tableName());
      }
      AlterStatements.between(renamed, current).forEach(sql -> statement(current, sql));
    }
    if (imported || (changed && AlterStatements.needsCopy(old, current))) {
      replaceRows(current);
    }
  }

  private static String definition(TableSchema table) {
    return PortableTable.of(table).statement(1);
  }

  private void ofDatabase(String name, String verb, String options) {
    try {
      log.statement(at, name, verb + identifier(name) + options, Events.SUPPRESS_USE);
    } catch (ValueException unfit) {
      log.gap(at, "a change of database " + name + " is omitted: " + unfit.getMessage());
    }
  }

  private void orGap(TableSchema table, Runnable change) {
    try {
      change.run();
    } catch (ValueException unfit) {
      log.gap(at, "a change of table " + table.tableName() + " is omitted: " + unfit.getMessage());
    }
  }

  private void statement(TableSchema table, String sql) {
    log.statement(at, table.namespace(), sql, 0);
  }

  private void replaceRows(TableSchema table) {
    statement(table, "TRUNCATE TABLE " + identifier(table.name()));
    copy(table);
  }

  private void copy(TableSchema table) {
    KeyRange keys = TableKeys.tableRange(table.tableId());
    Iterator<CommittedChange> rows =
        new ChangeIterator(
            client, List.of(ChangeRange.state(keys.start(), keys.end(), at)), log::keepAlive);
    RowFormat format = formats.of(table);
    Optional<String> omission = Optional.empty();
    long bytes = 0;
    while (rows.hasNext()) {
      CommittedChange row = rows.next();
      try {
        if (row.value().isPresent()) {
          Bytes image = format.image(row.key(), row.value().get()).bytes();
          log.row(at, format, Events.WRITE_ROWS, image.unsafeArray());
          bytes += image.length();
        }
      } catch (ValueException | CorruptRowException unfit) {
        omission = Optional.of(RowFormat.omission(table, unfit));
      }
      if (bytes >= COPY_BYTES) {
        log.endTransaction();
        bytes = 0;
      }
    }
    log.endTransaction();
    omission.ifPresent(reason -> log.gap(at, reason));
  }
}
