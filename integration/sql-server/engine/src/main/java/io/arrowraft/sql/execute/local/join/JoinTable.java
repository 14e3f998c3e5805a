package io.arrowraft.sql.execute.local.join;

import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.HashKeys;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Expression;

/** The buffered rows of one input of a join, by key. */
final class JoinTable {
  /** A buffered row. */
  static final class Entry {
    LocalRow row;
    boolean matched;

    /** For an outer row, the inner rows that have not been returned with it yet; or null. */
    List<LocalRow> pending;

    private Entry(LocalRow row) {
      this.row = row;
    }
  }

  /** Computes the keys of one input. */
  record Keys(Expression[] expressions, Function<Object[], Object> hashKey, boolean[] nullSafe) {
    static Keys of(
        List<Expression> keys,
        JoinCondition condition,
        LocalOperator input,
        CatalystBinder binder) {
      boolean[] nullSafe = new boolean[keys.size()];
      for (int i = 0; i < nullSafe.length; i++) {
        nullSafe[i] = condition.keys().get(i).nullSafe();
      }
      return new Keys(binder.bind(keys, input.output()), HashKeys.of(keys), nullSafe);
    }

    /** Returns the values of a row's keys, or null if a NULL makes them unequal to all others. */
    Object[] values(LocalRow row) {
      Object[] values = LocalRow.evaluate(expressions, row);
      for (int i = 0; i < values.length; i++) {
        if (values[i] == null && !nullSafe[i]) {
          return null;
        }
      }
      return values;
    }
  }

  private final List<Entry> entries = new ArrayList<>();
  private final Map<Object, List<Entry>> buckets = new HashMap<>();
  private final List<Object[]> distinctKeys = new ArrayList<>();
  private final List<Entry> nullKeyed = new ArrayList<>();
  private final boolean nullAware;

  JoinTable(List<LocalRow> rows, Keys keys, boolean nullAware) {
    this.nullAware = nullAware;
    for (LocalRow row : rows) {
      Entry entry = new Entry(row);
      entries.add(entry);
      Object[] values = keys.values(row);
      if (values == null) {
        nullKeyed.add(entry);
        continue;
      }
      List<Entry> bucket =
          buckets.computeIfAbsent(keys.hashKey().apply(values), absent -> new ArrayList<>(1));
      if (bucket.isEmpty()) {
        distinctKeys.add(values);
      }
      bucket.add(entry);
    }
  }

  /** Returns all rows in their original order. */
  List<Entry> entries() {
    return entries;
  }

  List<Object[]> distinctKeys() {
    return distinctKeys;
  }

  /** Returns the rows whose keys match those of a row of the other input. */
  List<Entry> candidates(LocalRow row, Keys keys) {
    Object[] values = keys.values(row);
    if (values == null) {
      return nullAware ? entries : List.of();
    }
    List<Entry> equal = buckets.getOrDefault(keys.hashKey().apply(values), List.of());
    if (!nullAware || nullKeyed.isEmpty()) {
      return equal;
    }
    return new java.util.AbstractList<>() {
      @Override
      public Entry get(int position) {
        return position < equal.size()
            ? equal.get(position)
            : nullKeyed.get(position - equal.size());
      }

      @Override
      public int size() {
        return equal.size() + nullKeyed.size();
      }
    };
  }
}
