package io.arrowraft.sql.binlog.capture;

import io.arrowraft.catalog.name.NamespaceRecord;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogRecords.Mode;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The logged part of the catalog at one timestamp. Immutable.
 *
 * @param modes the databases that are or have been logged
 * @param databases the collation of each logged database that exists
 * @param tables the tables of the logged databases, by id
 * @param imports the running imports of the cluster, by their keys
 */
record LoggedCatalog(
    Map<String, Mode> modes,
    Map<String, String> databases,
    Map<Long, TableSchema> tables,
    Map<Bytes, ImportMarker> imports) {
  /** The prefixes of the keys on which it depends. */
  static final List<Bytes> PREFIXES =
      List.of(
          BinlogRecords.DATABASES, ImportMarker.PREFIX, MetaKeys.namespaces(), MetaKeys.tables());

  static LoggedCatalog at(KvClient client, Timestamp timestamp) {
    SnapshotReader snapshot = client.snapshotAt(timestamp);
    LoggedCatalog catalog =
        new LoggedCatalog(
            new StoredBinlog(client, snapshot).modes(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());
    List<Bytes> prefixes = new ArrayList<>(List.of(ImportMarker.PREFIX, MetaKeys.namespaces()));
    catalog.modes.keySet().stream()
        .filter(catalog::isLogged)
        .map(MetaKeys::tables)
        .forEach(prefixes::add);
    for (Bytes prefix : prefixes) {
      client.awaitRead(PrefixScan.pairs(snapshot, prefix)).stream()
          .filter(pair -> catalog.dependsOn(pair.key()))
          .forEach(pair -> catalog.put(pair.key(), pair.value()));
    }
    return catalog;
  }

  boolean isLogged(String database) {
    return modes.getOrDefault(database, Mode.OFF) != Mode.OFF;
  }

  Map<TableName, TableSchema> tablesByName() {
    return tables.values().stream()
        .collect(Collectors.toMap(TableSchema::tableName, table -> table));
  }

  boolean isOff() {
    return modes.keySet().stream().noneMatch(this::isLogged);
  }

  /** Returns whether a key with one of the {@link #PREFIXES} matters. */
  boolean dependsOn(Bytes key) {
    if (key.startsWith(MetaKeys.tables())) {
      return isLogged(MetaKeys.tableOf(key).namespace());
    }
    return !key.startsWith(MetaKeys.namespaces()) || isLogged(MetaKeys.namespaceOf(key));
  }

  /** Returns the catalog after the changes of one commit timestamp, on which it depends. */
  LoggedCatalog after(KvClient client, List<CommittedChange> changes) {
    if (changes.stream().anyMatch(change -> change.key().startsWith(BinlogRecords.DATABASES))) {
      return at(client, changes.get(0).commit());
    }
    LoggedCatalog next =
        new LoggedCatalog(
            modes, new TreeMap<>(databases), new TreeMap<>(tables), new TreeMap<>(imports));
    // A rename changes two keys that have the same table id.
    changes.forEach(change -> next.remove(change.key()));
    changes.forEach(change -> change.value().ifPresent(value -> next.put(change.key(), value)));
    return next;
  }

  private void remove(Bytes key) {
    if (key.startsWith(MetaKeys.tables())) {
      TableName name = MetaKeys.tableOf(key);
      tables.values().removeIf(table -> table.tableName().equals(name));
    } else if (key.startsWith(MetaKeys.namespaces())) {
      databases.remove(MetaKeys.namespaceOf(key));
    } else {
      imports.remove(key);
    }
  }

  private void put(Bytes key, Bytes value) {
    if (key.startsWith(MetaKeys.tables())) {
      TableSchema table = SchemaRecords.decode(MetaKeys.tableOf(key), value);
      tables.put(table.tableId(), table);
    } else if (key.startsWith(MetaKeys.namespaces())) {
      String name = MetaKeys.namespaceOf(key);
      databases.put(
          name,
          PortableTable.collation(MySqlCollations.ofDatabase(NamespaceRecord.decode(name, value))));
    } else {
      imports.put(key, ImportMarker.decode(new KeyValue(key, value)));
    }
  }

  /**
   * Returns a table whose changes are logged, or null. The versions of an import arrive long after
   * their timestamp, so its table is ignored until it ends, and is then copied.
   */
  @Nullable TableSchema followed(long tableId) {
    for (ImportMarker marker : imports.values()) {
      if (marker.range().intersection(TableKeys.tableRange(tableId)).isPresent()) {
        return null;
      }
    }
    return tables.get(tableId);
  }
}
