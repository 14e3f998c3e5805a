package io.arrowraft.backup.directory;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.NamespaceRecord;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The namespaces, tables, views and users of a backup.
 *
 * @param namespaces the properties of each namespace, by name
 * @param views the definition of each view as the cluster stores it, in Base64, by name; omitted if
 *     there are none
 * @param users the record of each user, in the same form
 * @param lastTableId the last table id that the cluster had allocated
 */
public record SavedCatalog(
    Map<String, Map<String, String>> namespaces,
    List<SavedTable> tables,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> views,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> users,
    long lastTableId) {
  public SavedCatalog {
    views = views == null ? Map.of() : new TreeMap<>(views);
    users = users == null ? Map.of() : new TreeMap<>(users);
  }

  /** The metadata keys at one timestamp. */
  public interface Source {
    Iterator<KeyValue> scanPrefix(Bytes prefix);

    Optional<Bytes> get(Bytes key);

    default long counter(Bytes key) {
      return get(key).map(stored -> MetaCounter.decode(key, stored)).orElse(0L);
    }
  }

  /**
   * Reads the catalog from a cluster, restricted to the tables in {@code only} unless it is empty.
   * Views and users are included only if it is empty.
   */
  public static SavedCatalog read(AsyncClient client, Timestamp at, List<TableName> only) {
    return read(
        new Source() {
          @Override
          public Iterator<KeyValue> scanPrefix(Bytes prefix) {
            return new ClusterReader(client, () -> {}).scanPrefix(prefix, at);
          }

          @Override
          public Optional<Bytes> get(Bytes key) {
            return client.await(client.snapshotAt(at).get(key));
          }
        },
        only);
  }

  public static SavedCatalog read(Source reader, List<TableName> only) {
    Map<TableName, Bytes> definitions = new TreeMap<>();
    reader
        .scanPrefix(MetaKeys.tables())
        .forEachRemaining(pair -> definitions.put(MetaKeys.tableOf(pair.key()), pair.value()));
    definitions.keySet().removeIf(TableName::isTemporary);
    List<SavedTable> tables = new ArrayList<>();
    for (TableName name : only.isEmpty() ? definitions.keySet() : only) {
      if (!definitions.containsKey(name)) {
        throw new BackupException(
            "The cluster has no table "
                + name
                + ". Available tables: "
                + abbreviate(List.copyOf(definitions.keySet()))
                + ".");
      }
      TableSchema schema = SchemaRecords.decode(name, definitions.get(name));
      Map<String, Bytes> markers = new TreeMap<>();
      reader
          .scanPrefix(MetaKeys.streamMarkers(schema.tableId()))
          .forEachRemaining(pair -> markers.put(MetaKeys.streamOf(pair.key()), pair.value()));
      tables.add(
          SavedTable.of(
              schema,
              reader.counter(MetaKeys.rowIds(schema.tableId())),
              markers,
              reader.get(MetaKeys.statistics(schema.tableId()))));
    }
    Map<String, Map<String, String>> namespaces = new TreeMap<>();
    reader
        .scanPrefix(MetaKeys.namespaces())
        .forEachRemaining(
            pair -> {
              String name = MetaKeys.namespaceOf(pair.key());
              if (only.isEmpty()
                  ? !TableName.isTemporary(name)
                  : only.stream().anyMatch(table -> table.namespace().equals(name))) {
                namespaces.put(name, NamespaceRecord.decode(name, pair.value()));
              }
            });
    Map<String, String> views = new TreeMap<>();
    Map<String, String> users = new TreeMap<>();
    if (only.isEmpty()) {
      reader
          .scanPrefix(MetaKeys.users())
          .forEachRemaining(
              pair ->
                  users.put(
                      MetaKeys.userOf(pair.key()),
                      Base64.getEncoder().encodeToString(pair.value().unsafeArray())));
      reader
          .scanPrefix(MetaKeys.views())
          .forEachRemaining(
              pair ->
                  views.put(
                      MetaKeys.viewOf(pair.key()).toString(),
                      Base64.getEncoder().encodeToString(pair.value().unsafeArray())));
    }
    return new SavedCatalog(namespaces, tables, views, users, reader.counter(MetaKeys.tableIds()));
  }

  SavedTable table(long id) {
    return tables.stream().filter(table -> table.id() == id).findFirst().orElseThrow();
  }

  public SavedTable table(TableName name) {
    return tables.stream()
        .filter(table -> table.name().equals(name.toString()))
        .findFirst()
        .orElseThrow(
            () ->
                new BackupException(
                    "The backup has no table "
                        + name
                        + ". Available tables: "
                        + abbreviate(tables.stream().map(SavedTable::name).toList())
                        + "."));
  }

  /** Formats up to ten names for a message. */
  public static String abbreviate(List<?> names) {
    int shown = 10;
    return names.isEmpty()
        ? "none"
        : names.stream().limit(shown).map(Object::toString).collect(Collectors.joining(", "))
            + (names.size() > shown ? " and " + (names.size() - shown) + " more" : "");
  }
}
