package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.RowColumnLayout;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.function.stored.WriteContext;
import io.arrowraft.function.value.CanonicalValues;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.RowWriter;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;

/**
 * Validates rows and converts them to and from stored key-value pairs. Reuses buffers, so it is not
 * thread-safe.
 *
 * <p>Value arrays are in the order of the writable columns. Each element is in canonical form, or
 * null for NULL. A draft is a value array whose identity and generated values may still be null.
 * Every row that is written passes through {@link #complete}, which enforces the constraints.
 */
public final class RowCodec {
  /** The length of a row key with an integer handle. */
  private static final int KEY_BYTES = 19;

  private final TableSchema schema;
  private final TableSchema written;
  private final RowColumnLayout shape;
  private final List<Column> keyColumns;

  /** Positions of the key columns in a value array. */
  private final int[] keyPositions;

  private final RowWriter writer = new RowWriter();
  private final RowReader reader;

  private final RowRules rules;
  private final IdentityColumns identities;

  /** Null if the codec does not write rows. */
  private final WriteContext context;

  /** The layout that {@link #match} accepted last, or null. */
  private RowColumnLayout matched;

  /** For each column of the table, its position in {@link #matched}, or -1. */
  private int[] matchedPositions;

  RowCodec(TableView view, WriteContext context) {
    this.rules = view.rules();
    this.identities = view.identities();
    this.context = context;
    this.schema = view.schema();
    this.written = view.written();
    this.shape = view.shape();
    this.keyColumns = schema.keyColumns();
    this.keyPositions =
        keyColumns.stream().mapToInt(column -> written.indexOf(column.id())).toArray();
    this.reader = new RowReader(written);
  }

  /**
   * Encodes {@code row} as a key-value pair. {@code rowId} is used only if the table has no primary
   * key.
   */
  KeyValue encode(Row row, long rowId) {
    Object[] values = values(row);
    return new KeyValue(key(values, rowId), encode(values));
  }

  /** Encodes the stored value of a row. */
  public Bytes encode(Object[] values) {
    try {
      return Bytes.wrap(writer.write(written, values));
    } catch (ValueException cause) {
      throw invalid(cause);
    }
  }

  /** Returns the approximate number of bytes that a draft will occupy with its key. */
  int sizeOf(Object[] draft) {
    writer.reset();
    for (int i = 0; i < draft.length; i++) {
      writer.set(written.columns().get(i), draft[i]);
    }
    return KEY_BYTES + writer.toByteArray().length;
  }

  /** Encodes the key of a row. {@code rowId} is used only if the table has no primary key. */
  Bytes key(Object[] values, long rowId) {
    Object[] key = new Object[keyPositions.length];
    for (int i = 0; i < key.length; i++) {
      key[i] = values[keyPositions[i]];
    }
    return Bytes.wrap(TableKeys.rowKey(schema, keyColumns, key, rowId));
  }

  /** Returns the key that a stored row has once it is updated to {@code values}. */
  Bytes keyAfterUpdate(Bytes rowKey, Object[] values) {
    boolean hidden = schema.primaryKey() instanceof PrimaryKey.HiddenRowId;
    return key(values, hidden ? TableKeys.rowIdOf(rowKey.unsafeArray()) : 0);
  }

  /** Encodes the key of the row with the given primary key. */
  Bytes keyOf(Object... primaryKey) {
    if (schema.primaryKey() instanceof PrimaryKey.HiddenRowId) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Table "
              + schema.tableName()
              + " has no primary key. Identify its rows by row key instead.");
    }
    if (primaryKey.length != keyColumns.size()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The primary key of table "
              + schema.tableName()
              + " has "
              + keyColumns.size()
              + " columns, but "
              + primaryKey.length
              + " values were given");
    }
    Object[] canonical = new Object[primaryKey.length];
    for (int i = 0; i < primaryKey.length; i++) {
      canonical[i] = canonical(keyColumns.get(i), primaryKey[i]);
    }
    return Bytes.wrap(TableKeys.rowKey(schema, keyColumns, canonical, 0));
  }

  /**
   * Extracts the primary key values from a row, which must contain all of them. In place of a
   * generated column, it may contain the columns from which that is computed.
   */
  Object[] primaryKeyOf(Row row) {
    Object[] key =
        new Object[schema.primaryKey() instanceof PrimaryKey.HiddenRowId ? 0 : keyPositions.length];
    for (int i = 0; i < key.length; i++) {
      if (!isDetermined(row, keyPositions[i])) {
        throw new InvalidRequestException(
            ErrorCode.UNKNOWN_COLUMN,
            "The row is missing primary key column "
                + keyColumns.get(i).name()
                + ". Its columns are "
                + row.columns());
      }
      key[i] = valueOf(row, keyPositions[i]);
    }
    return key;
  }

  private boolean isDetermined(Row row, int column) {
    return positionIn(row, column) >= 0 || isComputable(row, column);
  }

  private boolean isComputable(Row row, int column) {
    return schema.columns().get(column).isComputed()
        && rules.inputs(column).stream().allMatch(input -> isDetermined(row, input));
  }

  private Object valueOf(Row row, int column) {
    if (!isComputable(row, column)) {
      Object value = given(row, positionIn(row, column), column);
      return ColumnValue.DEFAULT.equals(value) ? draft(row)[column] : value;
    }
    Object[] inputs = new Object[schema.columns().size()];
    rules.inputs(column).forEach(input -> inputs[input] = valueOf(row, input));
    return evaluated(column, inputs);
  }

  private int positionIn(Row row, int column) {
    return RowColumnLayout.of(row.columns()).position(shape, column);
  }

  /** Returns whether the row omits an identity column of its primary key, and so must be new. */
  boolean needsGeneratedId(Row row) {
    for (int column : keyPositions) {
      if (identities.contains(column) && !(schema.primaryKey() instanceof PrimaryKey.HiddenRowId)) {
        int position = positionIn(row, column);
        if (position < 0
            || row.get(position) == null
            || ColumnValue.DEFAULT.equals(row.get(position))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the value array of a row that specifies all of its identity values. */
  Object[] values(Row row) {
    return complete(draft(row));
  }

  /** Validates the values of a row, and fills in the defaults. */
  public Object[] draft(Row row) {
    Object[] values = new Object[written.columns().size()];
    boolean sameShape = shape.isLayoutOf(row.columns());
    if (!sameShape) {
      match(row);
    }
    int seen = schema.columns().size();
    for (int i = 0; i < values.length; i++) {
      values[i] = given(row, i >= seen ? -1 : sameShape ? i : matchedPositions[i], i);
    }
    applyDependentDefaults(values);
    return values;
  }

  /** Evaluates the defaults such as {@code DEFAULT (a + 1)}, which {@link #drafted} has skipped. */
  private void applyDependentDefaults(Object[] values) {
    for (int i = 0; i < rules.dependentDefaults().size(); i++) {
      int column = rules.dependentDefaults().get(i);
      if (ColumnValue.DEFAULT.equals(values[column])) {
        values[column] = evaluated(column, values);
      }
    }
  }

  /** Matches a row's columns to the table's, once for consecutive rows that share a layout. */
  private void match(Row row) {
    if (matched != null && matched.isLayoutOf(row.columns())) {
      return;
    }
    requireKnownColumns(row);
    matchedPositions = new int[schema.columns().size()];
    Arrays.setAll(matchedPositions, column -> positionIn(row, column));
    matched = RowColumnLayout.of(row.columns());
  }

  /**
   * Returns the draft value of a column.
   *
   * @param position the position of the column in {@code row}, or -1 if the row omits it
   */
  private Object given(Row row, int position, int column) {
    return drafted(position >= 0 ? row.get(position) : ColumnValue.DEFAULT, column);
  }

  private Object drafted(Object given, int column) {
    Column target = written.columns().get(column);
    Object value = given;
    if (ColumnValue.DEFAULT.equals(value)) {
      if (target.hasDefaultExpression()) {
        return rules.dependentDefaults().contains(column)
            ? value
            : evaluated(column, new Object[0]);
      }
      value = target.defaultValue().orElse(null);
    }
    return value == null && (target.isComputed() || identities.contains(column))
        ? null
        : canonical(target, value);
  }

  private Object evaluated(int column, Object[] values) {
    try {
      return canonical(schema.columns().get(column), rules.evaluate(column, values, context));
    } catch (ValueException cause) {
      throw invalid(cause);
    }
  }

  /**
   * Computes the generated columns of a draft in place, and enforces the CHECK constraints. A value
   * that the draft has for a generated column must be the computed one.
   */
  Object[] complete(Object[] draft) {
    try {
      for (int i = 0; i < rules.computed().size(); i++) {
        int column = rules.computed().get(i);
        Object computed = evaluated(column, draft);
        if (draft[column] != null && !Objects.deepEquals(draft[column], computed)) {
          throw new ValueException(
              "The row has the value %s for generated %s, which is %s. Omit the column or set it to DEFAULT."
                  .formatted(
                      CanonicalValues.abbreviated(draft[column]),
                      rules.describe(column, draft),
                      CanonicalValues.abbreviated(computed)));
        }
        draft[column] = computed;
      }
      rules.check(draft);
      return draft;
    } catch (ValueException cause) {
      throw invalid(cause);
    }
  }

  /** Returns the key under which a whole row will be stored. Its key must not need an identity. */
  Bytes keyOfWhole(Row row) {
    return keyOf(primaryKeyOf(row(draft(row))));
  }

  /**
   * Prepares a row to replace a stored row. It keeps the stored identity values that it omits, and
   * the generated values that it merely repeats are computed again. So is a column with {@code ON
   * UPDATE}, if the row changes.
   *
   * @param before the stored row, or null if there is none
   */
  Row replacing(Row row, Object[] before) {
    Object[] draft = withHiddenOf(before, draft(row));
    if (before != null) {
      identities.inherit(draft, before);
      applyOnUpdate(before, draft, at -> false);
    }
    return row(inheriting(draft, before));
  }

  private void applyOnUpdate(Object[] before, Object[] draft, IntPredicate assigned) {
    if (rules.hasOnUpdate()) {
      // The generated columns follow the others, so they do not count as a change.
      for (int column : rules.computed()) {
        draft[column] = draft[column] == null ? before[column] : draft[column];
      }
      rules.applyOnUpdate(before, draft, assigned, context);
    }
  }

  private Object[] inheriting(Object[] draft, Object[] before) {
    identities.inherit(draft, before);
    for (int column : rules.computed()) {
      if (before != null && Objects.deepEquals(draft[column], before[column])) {
        draft[column] = null;
      }
    }
    return draft;
  }

  /** Returns a copy of {@code values} with the columns of {@code changes} applied. */
  Object[] changed(Object[] values, Row changes) {
    requireKnownColumns(changes);
    Object[] changed = values.clone();
    for (int i = 0; i < schema.columns().size(); i++) {
      int position = positionIn(changes, i);
      if (position >= 0) {
        changed[i] = given(changes, position, i);
      }
    }
    return completeChange(values, changed, at -> false);
  }

  /**
   * Returns a copy of {@code values} with new values at the given positions.
   *
   * @param onUpdate whether {@code ON UPDATE} applies to the other columns
   */
  Object[] changed(Object[] values, int[] positions, Object[] newValues, boolean onUpdate) {
    Object[] changed = values.clone();
    for (int i = 0; i < positions.length; i++) {
      changed[positions[i]] = drafted(newValues[i], positions[i]);
    }
    return completeChange(
        values,
        changed,
        at -> !onUpdate || Arrays.stream(positions).anyMatch(given -> given == at));
  }

  private Object[] completeChange(Object[] values, Object[] changed, IntPredicate assigned) {
    for (int column : keyPositions) {
      if (changed[column] == null && identities.contains(column)) {
        changed[column] = values[column];
      }
    }
    applyDependentDefaults(changed);
    applyOnUpdate(values, changed, assigned);
    return complete(inheriting(changed, values));
  }

  /**
   * Returns {@code values} with the columns that are hidden from readers (those being added or
   * dropped) copied from {@code before}. Returns {@code values} unchanged if {@code before} is
   * null.
   */
  Object[] withHiddenOf(Object[] before, Object[] values) {
    int seen = schema.columns().size();
    if (before == null || seen == values.length) {
      return values;
    }
    Object[] kept = before.clone();
    System.arraycopy(values, 0, kept, 0, seen);
    return kept;
  }

  /** Decodes a stored row into a value array. */
  public Object[] decodeValues(Bytes key, Bytes value) {
    try {
      return reader.read(key.unsafeArray(), value.unsafeArray());
    } catch (CorruptRowException cause) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "The row of table "
              + schema.tableName()
              + " at key "
              + key
              + " is corrupt: "
              + cause.getMessage(),
          cause);
    }
  }

  /** Decodes a stored row, keeping only the columns that are visible to readers. */
  StoredRow decode(Bytes key, Bytes value) {
    return new StoredRow(key, row(decodeValues(key, value)));
  }

  /** Converts a value array to a row of the columns that are visible to readers. */
  Row row(Object[] values) {
    return Row.of(shape, Arrays.copyOf(values, schema.columns().size()));
  }

  private Object canonical(Column column, Object value) {
    Column taking = schema.columnForWrites(column);
    if (value == null) {
      if (!taking.nullable()) {
        String message =
            "Column " + column.name() + " of table " + schema.tableName() + " must not be NULL";
        throw new InvalidRequestException(
            ErrorCode.INVALID_VALUE,
            message,
            new ValueException(ValueException.Reason.NULL_NOT_ALLOWED, message));
      }
      return null;
    }
    try {
      Object canonical =
          ColumnValue.canonical(column.name(), column.declared(), taking.declared(), value);
      // A row key stores -0.0 as 0.0, and stored expressions must see the value that readers get.
      boolean keyZero =
          column.type().isFloating()
              && ((Number) canonical).doubleValue() == 0
              && keyColumns.stream().anyMatch(key -> key.id() == column.id());
      return keyZero ? ColumnValue.zero(column.type()) : canonical;
    } catch (ValueException cause) {
      throw invalid(cause);
    }
  }

  /** Converts values for the leading columns of an index to canonical form. */
  List<Object> canonical(List<Column> columns, List<?> values) {
    List<Object> canonical = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      Column column = columns.get(i);
      try {
        canonical.add(
            values.get(i) == null
                ? null
                : ColumnValue.canonical(column.name(), column.declared(), values.get(i)));
      } catch (ValueException cause) {
        throw invalid(cause);
      }
    }
    return canonical;
  }

  private void requireKnownColumns(Row row) {
    for (int i = 0; i < row.columns().size(); i++) {
      if (shape.position(RowColumnLayout.of(row.columns()), i) < 0) {
        String name = row.columns().get(i);
        throw new InvalidRequestException(
            ErrorCode.UNKNOWN_COLUMN,
            shape.position(name) < 0
                ? "Table "
                    + schema.tableName()
                    + " has no column "
                    + name
                    + ". Available columns: "
                    + shape.columns()
                : "Column %s of table %s was dropped after the row was built, and another column now has that name. Rebuild the row."
                    .formatted(name, schema.tableName()));
      }
      if (shape.reusesFieldName(RowColumnLayout.of(row.columns()), i)) {
        throw new InvalidRequestException(
            ErrorCode.UNKNOWN_COLUMN,
            "A field in column %s of table %s was dropped or renamed after the row was built, and another field now has its name. Rebuild the row."
                .formatted(row.columns().get(i), schema.tableName()));
      }
    }
  }

  private InvalidRequestException invalid(ValueException cause) {
    return new InvalidRequestException(
        ErrorCode.INVALID_VALUE,
        "Invalid value for table " + schema.tableName() + ": " + cause.getMessage(),
        cause);
  }
}
