package io.arrowraft.backup.directory;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.Column;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.codec.TableSchemaCodec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A table's metadata in a backup, as visible to readers: columns and indexes that were being added
 * or dropped are omitted. A restore uses {@code definition}. The columns, primary key and indexes
 * repeat that information for other applications.
 *
 * @param lastRowId the last row id allocated by the table's counter
 * @param definition the schema as the cluster stores it, in Base64
 * @param streams the commit markers of the streams that write to the table, in hex, by stream id;
 *     omitted if there are none
 * @param statistics the planner statistics as the cluster stores them, in Base64; null for none
 */
public record SavedTable(
    String name,
    long id,
    List<SavedColumn> columns,
    List<String> primaryKey,
    List<SavedIndex> indexes,
    long lastRowId,
    String definition,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> streams,
    @JsonInclude(JsonInclude.Include.NON_NULL) String statistics) {
  private static final int FOLDER_LENGTH_MAX = 100;

  public SavedTable {
    streams = streams == null ? Map.of() : new TreeMap<>(streams);
  }

  /**
   * A column of a saved table.
   *
   * @param ifAbsent the value for rows that predate the column, as a string (the stored bytes in
   *     hex for binary, nested and VARIANT values); null for NULL
   */
  record SavedColumn(long id, String name, String type, boolean nullable, String ifAbsent) {
    static SavedColumn of(Column column) {
      return new SavedColumn(
          column.id(),
          column.name(),
          column.declared().sql(),
          column.nullable(),
          column
              .originDefault()
              .map(
                  value ->
                      value instanceof byte[] || !column.type().isScalar()
                          ? HexFormat.of().formatHex(NestedValues.encode(column.declared(), value))
                          : value.toString())
              .orElse(null));
    }
  }

  record SavedIndex(long id, String name, boolean unique, List<Long> columns) {}

  static SavedTable of(
      TableSchema found, long lastRowId, Map<String, Bytes> markers, Optional<Bytes> statistics) {
    Map<String, String> streams = new TreeMap<>();
    markers.forEach(
        (stream, marker) -> streams.put(stream, HexFormat.of().formatHex(marker.unsafeArray())));
    TableSchema schema = SchemaStep.settled(found, found.tableId(), found.tableName());
    return new SavedTable(
        schema.tableName().toString(),
        schema.tableId(),
        schema.columns().stream().map(SavedColumn::of).toList(),
        schema.primaryKeyColumns().stream().map(Column::name).toList(),
        schema.indexes().stream()
            .map(
                index ->
                    new SavedIndex(index.id(), index.name(), index.unique(), index.columnIds()))
            .toList(),
        lastRowId,
        Base64.getEncoder().encodeToString(TableSchemaCodec.encode(schema)),
        streams,
        statistics
            .map(stored -> Base64.getEncoder().encodeToString(stored.unsafeArray()))
            .orElse(null));
  }

  SavedTable schemaOnly() {
    return new SavedTable(name, id, List.of(), List.of(), List.of(), 0, definition, Map.of(), null);
  }

  public Optional<Bytes> storedStatistics() {
    return Optional.ofNullable(statistics).map(Base64.getDecoder()::decode).map(Bytes::wrap);
  }

  public Map<String, Bytes> streamMarkers() {
    Map<String, Bytes> markers = new TreeMap<>();
    streams.forEach((stream, marker) -> markers.put(stream, Bytes.ofHex(marker)));
    return markers;
  }

  TableSchema schema() {
    return TableSchemaCodec.decode(Base64.getDecoder().decode(definition));
  }

  /** Returns the table's schema with the id and name that it has in the target cluster. */
  public TableSchema schemaAs(long newId, TableName newName) {
    return SchemaStep.settled(schema(), newId, newName);
  }

  /** Returns a folder name that is unique to the table and valid on every file system. */
  String folder() {
    String plain = name.replaceAll("[^A-Za-z0-9._-]", "_");
    return "tables/" + plain.substring(0, Math.min(plain.length(), FOLDER_LENGTH_MAX)) + "-" + id;
  }
}
