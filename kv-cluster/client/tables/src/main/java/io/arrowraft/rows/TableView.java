package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.RowColumnLayout;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.function.stored.WriteContext;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One version of a table's schema, with the derived structures needed to read and write rows.
 * Immutable.
 */
public final class TableView {
  private final TableSchema schema;
  private final TableSchema written;
  private final RowColumnLayout shape;
  private final RowRules rules;
  private final IdentityColumns identities;
  private final boolean hasParents;
  private final boolean refersToItself;

  /** The positions of the columns of the primary key and of the unique indexes. */
  private final int[] uniquePositions;

  public TableView(TableSchema schema) {
    this.schema = schema;
    this.written = schema.asWritten();
    this.rules = new RowRules(schema);
    this.identities = new IdentityColumns(schema);
    this.hasParents = !schema.enforcedKeys().isEmpty();
    this.refersToItself =
        schema.enforcedKeys().stream().anyMatch(key -> key.parent().equals(schema.tableName()));
    this.uniquePositions =
        Stream.concat(
                schema.primaryKeyColumns().stream().map(Column::id),
                schema.indexes().stream()
                    .filter(IndexSchema::unique)
                    .flatMap(index -> index.columnIds().stream()))
            .mapToInt(written::indexOf)
            .toArray();
    this.shape = new RowColumnLayout(schema.tableId(), schema.columns());
  }

  /** Returns the schema that is visible to readers. */
  public TableSchema schema() {
    return schema;
  }

  /**
   * Returns the schema for writers, which has additional trailing columns that are not visible to
   * readers.
   */
  public TableSchema written() {
    return written;
  }

  /** Returns the column layout of the rows returned to readers. */
  RowColumnLayout shape() {
    return shape;
  }

  public boolean hasHiddenRowId() {
    return schema.primaryKey() instanceof PrimaryKey.HiddenRowId;
  }

  /** Returns whether writes must maintain any index entries. */
  boolean hasEntries() {
    return schema.indexes().stream().anyMatch(index -> index.state().removes());
  }

  /** Returns whether replacing or deleting a row requires reading its old value. */
  boolean needsRowBefore() {
    return hasEntries() || written.columns().size() > schema.columns().size();
  }

  boolean hasParents() {
    return hasParents;
  }

  boolean refersToItself() {
    return refersToItself;
  }

  /** Returns whether a change may remove a key that a foreign key can refer to. */
  boolean removesUniqueKey(RowChange.Diff row) {
    if (row.after() == null || row.before() == null) {
      return row.after() == null;
    }
    for (int at : uniquePositions) {
      if (!Objects.deepEquals(row.before()[at], row.after()[at])) {
        return true;
      }
    }
    return false;
  }

  RowRules rules() {
    return rules;
  }

  public IdentityColumns identities() {
    return identities;
  }

  /** Returns whether a row that replaces a stored row needs {@link RowCodec#replacing}. */
  boolean hasInheritedValues() {
    return !rules.computed().isEmpty() || rules.hasOnUpdate() || identities.areInherited();
  }

  /** Returns a codec for reading rows and encoding keys. */
  public RowCodec codec() {
    return new RowCodec(this, null);
  }

  /** Returns a codec for writing rows. */
  public RowCodec codec(WriteContext context) {
    return new RowCodec(this, context);
  }

  /** Creates a row from values in column order. */
  public Row row(Object[] values) {
    if (values.length != shape.columns().size()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Table "
              + schema.tableName()
              + " has "
              + shape.columns().size()
              + " columns, but "
              + values.length
              + " values were given");
    }
    return Row.of(shape, values);
  }

  /** Returns whether {@code other} has the same table id and schema version as this view. */
  boolean isOf(TableSchema other) {
    return schema.isSameVersion(other);
  }

  /**
   * Checks that a caller-supplied row key or continuation key does not belong to another table id,
   * and returns the key. A key from before the table was dropped or truncated is therefore
   * rejected.
   */
  Bytes requireOwnKey(Bytes key) {
    long owner = TableKeys.tableIdOf(key.unsafeArray()).orElse(schema.tableId());
    if (owner != schema.tableId()) {
      throw new InvalidRequestException(
          ErrorCode.SCHEMA_CHANGED,
          "Key %s belongs to table id %d, but table %s has id %d. If the table was truncated or replaced, read its rows again."
              .formatted(key, owner, schema.tableName(), schema.tableId()));
    }
    return key;
  }

  /** Returns the key range of all rows. */
  public ScanRange range() {
    KeyRange range = TableKeys.tableRange(schema.tableId());
    return ScanRange.of(range.start(), range.end());
  }

  List<StoredRow> stored(Map<Bytes, Bytes> found) {
    RowCodec codec = codec();
    List<StoredRow> rows = new ArrayList<>(found.size());
    found.forEach((key, value) -> rows.add(codec.decode(key, value)));
    return rows;
  }
}
