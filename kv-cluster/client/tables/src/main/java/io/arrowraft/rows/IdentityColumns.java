package io.arrowraft.rows;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The identity columns of one schema version. A row takes one number from the table's counter, from
 * which all of its missing identity values and its hidden row ID are derived. Immutable.
 */
public final class IdentityColumns {
  /**
   * Explicit values do not move the counter of an identity column past this number, so that the
   * counter cannot overflow. Allocation alone never gets this far.
   */
  private static final long NUMBER_MAX = 1L << 62;

  private final TableSchema schema;
  private final List<Entry> entries = new ArrayList<>();

  /**
   * An identity column.
   *
   * @param wholeKey whether the column is the only primary key column
   */
  private record Entry(
      int position,
      Column column,
      ColumnGenerator.Identity identity,
      boolean inKey,
      boolean wholeKey) {}

  IdentityColumns(TableSchema schema) {
    this.schema = schema;
    List<Column> key = schema.primaryKeyColumns();
    for (int i = 0; i < schema.columns().size(); i++) {
      Column column = schema.columns().get(i);
      Optional<ColumnGenerator.Identity> identity = schema.identityOf(column);
      if (identity.isPresent()) {
        entries.add(
            new Entry(
                i, column, identity.get(), key.contains(column), key.equals(List.of(column))));
      }
    }
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns whether a few unused batches of numbers would exhaust the values of a column. */
  boolean areScarce() {
    for (Entry entry : entries) {
      DataType.Kind kind = entry.column().type().kind();
      if (kind == DataType.Kind.TINYINT || kind == DataType.Kind.SMALLINT) {
        return true;
      }
    }
    return false;
  }

  boolean contains(int position) {
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).position() == position) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the primary key is one column that new rows must not provide. */
  boolean isKeyAlwaysGenerated() {
    return !entries.isEmpty()
        && entries.stream().anyMatch(entry -> entry.wholeKey() && entry.identity().always());
  }

  /** Returns whether a row that replaces a stored row may take over identity values from it. */
  boolean areInherited() {
    return entries.stream().anyMatch(entry -> !entry.wholeKey());
  }

  /** Returns whether a draft lacks an identity value. */
  public boolean areMissingIn(Object[] draft) {
    for (int i = 0; i < entries.size(); i++) {
      if (draft[entries.get(i).position()] == null) {
        return true;
      }
    }
    return false;
  }

  /** Rejects the explicit values of a new row for columns that are always generated. */
  public void requireAllowed(Object[] draft, boolean onlyWholeKey) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (entry.identity().always()
          && draft[entry.position()] != null
          && (entry.wholeKey() || !onlyWholeKey)) {
        throw alwaysGenerated(entry, "a new row", draft);
      }
    }
  }

  /**
   * Copies missing values from the row that a draft replaces, and rejects other values for columns
   * that are always generated. A key of one column is exempt, because it identifies the row.
   *
   * @param before null if the row is new
   */
  void inherit(Object[] draft, Object[] before) {
    for (Entry entry : entries) {
      int at = entry.position();
      Object stored = before == null ? null : before[at];
      if (!entry.wholeKey() && draft[at] == null) {
        draft[at] = stored;
      } else if (!entry.wholeKey() && entry.identity().always() && !draft[at].equals(stored)) {
        throw alwaysGenerated(entry, before == null ? "a new row" : "an update", draft);
      }
    }
  }

  private InvalidRequestException alwaysGenerated(Entry entry, String writer, Object[] draft) {
    return new InvalidRequestException(
        ErrorCode.INVALID_VALUE,
        "Column %s of table %s is always generated, so %s cannot specify the value %s"
            .formatted(entry.column().name(), schema.tableName(), writer, draft[entry.position()]));
  }

  /**
   * Fills in the missing values of a draft.
   *
   * @param number a number from the table's counter
   * @param seed selects the shard of an auto-random key
   */
  void fill(Object[] draft, long number, long seed) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (draft[entry.position()] == null) {
        draft[entry.position()] = valueOf(entry, number, seed);
      }
    }
  }

  /** Returns whether every column has a value for a number. */
  public boolean canGenerate(long number) {
    try {
      fill(new Object[schema.columns().size()], number, 0);
      return true;
    } catch (InvalidRequestException exhausted) {
      return false;
    }
  }

  private Object valueOf(Entry entry, long number, long seed) {
    ColumnGenerator.Identity identity = entry.identity();
    Column column = entry.column();
    try {
      long value =
          entry.wholeKey() && schema.autoId() instanceof AutoId.Random random
              ? random.idOf(number, seed)
              : Math.addExact(
                  identity.start(),
                  Math.multiplyExact(Math.subtractExact(number, 1), identity.step()));
      return ColumnValue.canonical(
          column.name(), column.declared(), schema.columnForWrites(column).declared(), value);
    } catch (ValueException | ArithmeticException usedUp) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_VALUE,
          "Cannot generate a value for column %s of table %s: %s"
              .formatted(column.name(), schema.tableName(), usedUp.getMessage()),
          usedUp);
    }
  }

  /**
   * Returns the number that the counter must pass so that it does not generate the explicit values
   * of a row, or 0 if there is none.
   */
  public long numberOf(Object[] draft) {
    long greatest = 0;
    for (int i = 0; i < entries.size(); i++) {
      if (draft[entries.get(i).position()] instanceof Number given) {
        greatest = Math.max(greatest, numberOf(entries.get(i), given.longValue()));
      }
    }
    return greatest;
  }

  private long numberOf(Entry entry, long value) {
    if (entry.column().generator().isEmpty()) {
      return schema.autoId() instanceof AutoId.Random random
          ? value & (1L << random.counterBits()) - 1
          : value;
    }
    long start = entry.identity().start();
    long step = entry.identity().step();
    if (step > 0 ? value < start : value > start) {
      return 0;
    }
    // The distance is an unsigned number.
    long steps =
        Long.divideUnsigned(step > 0 ? value - start : start - value, step > 0 ? step : -step);
    return steps >= 0 && steps < NUMBER_MAX ? steps + 1 : 0;
  }
}
