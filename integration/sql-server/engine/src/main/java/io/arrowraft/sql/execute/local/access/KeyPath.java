package io.arrowraft.sql.execute.local.access;

import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.pushdown.KeySelection;
import io.arrowraft.spark.planner.pushdown.TikvKeyRanges;
import io.arrowraft.sql.execute.local.access.KeyCondition.Comparison;
import io.arrowraft.sql.execute.local.runtime.SortComparators;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.SortOrder;

/** One way to read a table: by its primary key or by an index, restricted by some comparisons. */
final class KeyPath {
  /** Limits the product of several {@code IN} lists, without and with the keys of a join. */
  private static final int ALTERNATIVES_MAX = 16_384;

  private static final int JOINED_ALTERNATIVES_MAX = 64;

  // Guesses that rank paths: the rows for a value of a whole index, and factors that adjust them.
  private static final double ROWS_PER_VALUE = 20;
  private static final double UNRESTRICTED_COLUMN = 10;
  private static final double CLOSED_RANGE = 0.002;
  private static final double OPEN_RANGE = 0.3;
  private static final double FLAG = 0.2;
  private static final double NARROWED_MAX = 0.9;

  private final TableSchema table;
  private final IndexSchema index;
  private final byte[] prefix;
  private final boolean integerHandle;

  /** The declared columns, and then for an index the columns of the row key. */
  private final List<Column> columns;

  private final int declared;
  private final boolean unique;
  private final List<Alternative> alternatives;
  private final Set<Column> restricted = new HashSet<>();
  private final boolean usesLookup;
  private final boolean narrowed;
  private final boolean pointsOnly;
  private final double rows;

  /**
   * A conjunction of comparisons.
   *
   * @param point the equality for each column, if they identify at most one row; otherwise null
   * @param slice null unless the comparisons have that form
   */
  private record Alternative(
      List<Comparison> comparisons, List<Comparison> point, Slice slice, double rows) {}

  /**
   * Equalities for the first columns, and for the next one either nothing or a closed interval.
   *
   * @param interval empty, or the lower and the upper bound
   */
  private record Slice(List<Comparison> equalities, List<Comparison> interval) {}

  /**
   * @param index null for the primary key
   * @param lookups the comparisons with the keys of an index join
   */
  KeyPath(TableSchema table, IndexSchema index, KeyCondition filter, List<Comparison> lookups) {
    this.table = table;
    this.index = index;
    this.integerHandle = index == null && table.primaryKey() instanceof PrimaryKey.IntegerHandle;
    if (index == null) {
      prefix = TableKeys.rowPrefix(table.tableId());
      unique = !table.primaryKeyColumns().isEmpty();
      columns = table.keyColumns();
      declared = columns.size();
    } else {
      prefix = TableKeys.indexPrefix(table.tableId(), index.id());
      unique = index.unique();
      declared = index.columnIds().size();
      columns = IndexEntries.storedColumns(table, index);
    }
    List<Column> searchable = unique ? columns.subList(0, declared) : columns;
    List<KeyCondition> parts = new ArrayList<>(lookups);
    parts.add(filter);
    this.alternatives =
        new KeyCondition.All(parts)
                .alternatives(
                    searchable, lookups.isEmpty() ? ALTERNATIVES_MAX : JOINED_ALTERNATIVES_MAX)
                .stream()
                .flatMap(comparisons -> splitAtBounds(comparisons, searchable))
                .map(comparisons -> analyze(comparisons, searchable))
                .toList();
    this.narrowed = alternatives.stream().allMatch(each -> each.rows() < ScanCost.TABLE_ROWS);
    this.pointsOnly = alternatives.stream().allMatch(each -> each.point() != null);
    this.rows =
        Math.min(
            alternatives.stream().mapToDouble(Alternative::rows).sum(),
            ScanCost.TABLE_ROWS * (narrowed ? NARROWED_MAX : 1));
    this.usesLookup =
        isRestricted() && lookups.stream().anyMatch(each -> restricted.contains(each.column()));
  }

  /**
   * Splits {@code a >= 1 AND b > 2} into {@code a = 1 AND b > 2} and {@code a > 1 AND b > 2}, so
   * that the second column narrows the start of the range. Keyset pagination depends on this.
   */
  private static Stream<List<Comparison>> splitAtBounds(
      List<Comparison> comparisons, List<Column> columns) {
    for (int i = 0; i + 1 < columns.size(); i++) {
      List<Comparison> own = narrowing(comparisons, columns.get(i));
      if (own.stream().anyMatch(Comparison::isEquality)) {
        continue;
      }
      Comparison bound = own.stream().filter(Comparison::isInclusiveBound).findFirst().orElse(null);
      if (bound == null || narrowing(comparisons, columns.get(i + 1)).isEmpty()) {
        break;
      }
      boolean upper = bound.function() == ScalarFunction.LESS_OR_EQUAL;
      return Stream.of(ScalarFunction.EQUAL, upper ? ScalarFunction.LESS : ScalarFunction.GREATER)
          .map(
              function -> {
                List<Comparison> part = new ArrayList<>(comparisons);
                part.set(part.indexOf(bound), bound.with(function));
                return part;
              })
          .flatMap(part -> splitAtBounds(part, columns));
    }
    return Stream.of(comparisons);
  }

  private static List<Comparison> narrowing(List<Comparison> comparisons, Column column) {
    return comparisons.stream()
        .filter(each -> each.column().equals(column))
        .filter(each -> each.function() != ScalarFunction.IS_NOT_NULL)
        .toList();
  }

  private Alternative analyze(List<Comparison> comparisons, List<Column> searchable) {
    List<Comparison> equalities = new ArrayList<>();
    boolean selective = false;
    double range = 1;
    List<Comparison> bounds = List.of();
    for (Column column : searchable) {
      List<Comparison> own = narrowing(comparisons, column);
      if (own.isEmpty()) {
        break;
      }
      restricted.add(column);
      Optional<Comparison> equality = own.stream().filter(Comparison::isEquality).findFirst();
      if (equality.isEmpty()) {
        boolean closed =
            own.stream().anyMatch(Comparison::hasLowerBound)
                && own.stream().anyMatch(Comparison::hasUpperBound);
        bounds = own;
        range = closed ? CLOSED_RANGE : OPEN_RANGE;
        break;
      }
      equalities.add(equality.get());
      selective |=
          equality.get().function() != ScalarFunction.IS_NULL
              && column.type().kind() != io.arrowraft.table.DataType.Kind.BOOLEAN;
    }
    if (unique
        && equalities.size() == declared
        && equalities.stream().noneMatch(each -> each.function() == ScalarFunction.IS_NULL)) {
      return new Alternative(comparisons, equalities, null, 1);
    }
    double matching;
    if (selective) {
      int open = Math.max(0, Math.min(2, declared - equalities.size()));
      matching = ROWS_PER_VALUE * Math.pow(UNRESTRICTED_COLUMN, open) / equalities.size();
    } else {
      matching = ScanCost.TABLE_ROWS * Math.pow(FLAG, equalities.size());
    }
    return new Alternative(
        comparisons, null, sliceOf(equalities, bounds), Math.max(2, matching * range));
  }

  private static Slice sliceOf(List<Comparison> equalities, List<Comparison> bounds) {
    List<Comparison> lower = bounds.stream().filter(each -> !each.hasUpperBound()).toList();
    List<Comparison> upper = bounds.stream().filter(each -> !each.hasLowerBound()).toList();
    if (equalities.stream().anyMatch(each -> each.function() != ScalarFunction.EQUAL)) {
      return null;
    } else if (bounds.isEmpty()) {
      return equalities.isEmpty() ? null : new Slice(equalities, bounds);
    }
    return lower.size() == 1 && upper.size() == 1
        ? new Slice(equalities, List.of(lower.get(0), upper.get(0)))
        : null;
  }

  /** Returns the index, or null for the primary key. */
  IndexSchema index() {
    return index;
  }

  boolean usesLookup() {
    return usesLookup;
  }

  /** Returns the columns whose comparisons narrow the keys. */
  Set<Column> restrictedColumns() {
    return isRestricted() ? restricted : Set.of();
  }

  boolean isRestricted() {
    return narrowed;
  }

  /** Returns whether the path reads ranges of an integer primary key. */
  boolean isSliceOfIntegers() {
    return integerHandle && isRestricted();
  }

  boolean isPoints() {
    return pointsOnly;
  }

  /** Returns the guessed number of rows, which is an upper limit if {@link #isPoints}. */
  double rows() {
    return rows;
  }

  /**
   * Returns whether a scan in one direction returns the rows in an order.
   *
   * @param keys the sort keys, without those that are constant
   * @param sorted the column of each sort key, or null if it is another expression
   * @param constant the columns that have the same value in all rows that pass the filters
   */
  boolean provides(List<SortOrder> keys, List<Column> sorted, Set<Column> constant) {
    Set<Column> determined = new HashSet<>(constant);
    Iterator<Column> remaining = columns.iterator();
    for (int i = 0; i < keys.size(); i++) {
      if (!table.primaryKeyColumns().isEmpty() && determined.containsAll(table.keyColumns())) {
        return true;
      }
      Column next = null;
      while (remaining.hasNext() && (next == null || determined.contains(next))) {
        next = remaining.next();
      }
      SortOrder key = keys.get(i);
      if (next == null
          || !next.equals(sorted.get(i))
          || next.type().isFloating()
          || key.isAscending() != keys.get(0).isAscending()
          || (next.nullable() && SortComparators.nullsFirst(key) != key.isAscending())) {
        return false;
      }
      determined.add(next);
    }
    return true;
  }

  /**
   * Evaluates the operands and returns the keys to read.
   *
   * @param tuples the keys of an index join, or one empty tuple
   */
  KeySet resolve(List<Object[]> tuples) {
    List<Bytes> points = new ArrayList<>(tuples.size());
    List<KeyRange> ranges = new ArrayList<>();
    for (Object[] tuple : tuples) {
      for (Alternative alternative : alternatives) {
        Bytes key = alternative.point() == null ? null : encode(alternative.point(), tuple);
        if (key != null) {
          points.add(key);
          continue;
        }
        KeyRange slice = alternative.slice() == null ? null : encode(alternative.slice(), tuple);
        if (slice != null) {
          ranges.add(slice);
          continue;
        }
        KeySelection selection = select(alternative.comparisons(), tuple);
        if (selection.points()) {
          selection.ranges().forEach(range -> points.add(range.start()));
        } else {
          ranges.addAll(selection.ranges());
        }
      }
    }
    return KeySet.of(points, ranges);
  }

  /** Returns a complete key, or null if one of its values needs the general conversion. */
  private Bytes encode(List<Comparison> equalities, Object[] tuple) {
    KeyBuilder key = new KeyBuilder().raw(prefix);
    for (Comparison each : equalities) {
      if (!KeyLiterals.append(key, each.column(), each.value().apply(tuple), integerHandle)) {
        return null;
      }
    }
    return key.toBytes();
  }

  /** Returns a range of keys, or null if it is empty or a value needs the general conversion. */
  private KeyRange encode(Slice slice, Object[] tuple) {
    Bytes start = encode(slice.equalities(), tuple);
    if (start == null || slice.interval().isEmpty()) {
      return start == null ? null : KeyRange.prefix(start.unsafeArray());
    }
    Comparison lower = slice.interval().get(0);
    Comparison upper = slice.interval().get(1);
    // Bounds beyond 32 bits take the general path, so that the additions cannot overflow.
    if (!(lower.value().apply(tuple) instanceof Number from && isSmallInteger(from))
        || !(upper.value().apply(tuple) instanceof Number to && isSmallInteger(to))) {
      return null;
    }
    long first = from.longValue() + (lower.isInclusiveBound() ? 0 : 1);
    long beyond = to.longValue() + (upper.isInclusiveBound() ? 1 : 0);
    KeyBuilder low = new KeyBuilder().raw(start.unsafeArray());
    KeyBuilder high = new KeyBuilder().raw(start.unsafeArray());
    // A single value may be a complete key, which the general path reads with a get.
    return first + 1 < beyond
            && KeyLiterals.append(low, lower.column(), first, integerHandle)
            && KeyLiterals.append(high, upper.column(), beyond, integerHandle)
        ? new KeyRange(low.toBytes(), high.toBytes())
        : null;
  }

  private static boolean isSmallInteger(Number value) {
    return value instanceof Integer
        || (value instanceof Long && value.longValue() == value.intValue());
  }

  private KeySelection select(List<Comparison> comparisons, Object[] tuple) {
    var conditions =
        comparisons.stream()
            .map(each -> KeyLiterals.condition(table, each, tuple))
            .filter(Objects::nonNull)
            .toList();
    return index == null
        ? TikvKeyRanges.rows(table, conditions)
        : TikvKeyRanges.entries(table, index, conditions);
  }
}
