package io.arrowraft.sql.execute.local.join;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.local.access.ScanHints;
import io.arrowraft.sql.execute.local.join.JoinTable.Entry;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;

/** Joins two inputs by index lookups, by hashing or by a nested loop. */
public final class JoinOperator extends LocalOperator {
  /** The outer rows for one round of lookups, and the rows that a hash join reads at a time. */
  private static final int BATCH_ROWS = 1024;

  private static final long BATCH_BYTES = 1 << 20;
  private static final int BATCH_GROWTH = 4;
  private static final LocalRow TRUE = new LocalRow(new Object[] {true}, null);
  private static final LocalRow FALSE = new LocalRow(new Object[] {false}, null);

  /**
   * The definition of a join.
   *
   * @param exists the added column of {@link JoinKind#EXISTENCE}; otherwise null
   * @param lookup the hint that the inner input was compiled with, or null for a hash join
   * @param outerHints the hints that the outer input was compiled with
   */
  public record Definition(
      JoinKind kind,
      JoinCondition condition,
      Attribute exists,
      ScanHints.Lookup lookup,
      ScanHints outerHints) {}

  private final Definition definition;
  private final JoinKind kind;
  private final LocalOperator outer;
  private final LocalOperator inner;
  private final JoinTable.Keys outerKeys;
  private final JoinTable.Keys innerKeys;
  private final Expression[] residual;
  private final LocalRow outerNulls;
  private final LocalRow innerNulls;
  private final JoinedRow pair = new JoinedRow();
  private final BufferMemory rowMemory;
  private final BufferMemory matchMemory;

  public JoinOperator(
      Definition definition, LocalOperator outer, LocalOperator inner, CatalystBinder binder) {
    super(binder.run(), outputOf(definition, outer, inner), List.of(outer, inner));
    JoinCondition condition = definition.condition();
    this.definition = definition;
    this.kind = definition.kind();
    this.outer = outer;
    this.inner = inner;
    this.outerKeys = JoinTable.Keys.of(condition.outerKeys(), condition, outer, binder);
    this.innerKeys = JoinTable.Keys.of(condition.innerKeys(), condition, inner, binder);
    this.residual = binder.bind(condition.residual(), concat(outer.output(), inner.output()));
    this.outerNulls = new LocalRow(new Object[outer.output().size()], null);
    this.innerNulls = new LocalRow(new Object[inner.output().size()], null);
    this.rowMemory = new BufferMemory(run);
    this.matchMemory = new BufferMemory(run);
    run.onReset(() -> pair.apply(null, null));
    if (definition.lookup() != null) {
      run.onReset(definition.lookup().tuples()::clear);
    }
  }

  private static List<Attribute> outputOf(
      Definition definition, LocalOperator outer, LocalOperator inner) {
    return concat(
        outer.output(),
        definition.kind().returnsInner()
            ? inner.output()
            : Stream.ofNullable(definition.exists()).toList());
  }

  private static List<Attribute> concat(List<Attribute> first, List<Attribute> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  @Override
  protected LocalCursor start() {
    rowMemory.clear();
    matchMemory.clear();
    LocalCursor outerRows = outer.open();
    return definition.lookup() != null ? indexJoin(outerRows) : hashJoin(outerRows);
  }

  private LocalCursor indexJoin(LocalCursor outerRows) {
    ScanHints hints = definition.outerHints();
    boolean stopsEarly = hints.limit() != null && (hints.order() == null || isOrderRequired());
    long wanted = stopsEarly ? hints.limit().rows().getAsLong() : BATCH_ROWS;
    int[] batchRows = {(int) Math.max(1, Math.min(BATCH_ROWS, wanted))};
    return LocalCursor.concat(
        () -> {
          rowMemory.clear();
          List<LocalRow> batch = new ArrayList<>();
          read(outerRows, batchRows[0], batch);
          if (batch.isEmpty()) {
            return null;
          }
          batchRows[0] = Math.min(BATCH_ROWS, batchRows[0] * BATCH_GROWTH);
          JoinTable table = new JoinTable(batch, outerKeys, false);
          List<Object[]> tuples = definition.lookup().tuples();
          tuples.clear();
          tuples.addAll(table.distinctKeys());
          return probeWithInner(table, tuples.isEmpty() ? LocalCursor.EMPTY : inner.open());
        });
  }

  private LocalCursor hashJoin(LocalCursor outerRows) {
    List<LocalRow> outerBuffer = new ArrayList<>();
    List<LocalRow> innerBuffer = new ArrayList<>();
    boolean moreOuter = read(outerRows, BATCH_ROWS, outerBuffer);
    if (outerBuffer.isEmpty() && kind != JoinKind.FULL) {
      return LocalCursor.EMPTY;
    }
    boolean nullAware = definition.condition().nullAware();
    LocalCursor innerRows = inner.open();
    while (read(innerRows, BATCH_ROWS, innerBuffer)) {
      if (!moreOuter) {
        return probeWithInner(
            new JoinTable(outerBuffer, outerKeys, nullAware), resume(innerBuffer, innerRows));
      }
      moreOuter = read(outerRows, BATCH_ROWS, outerBuffer);
    }
    return probeWithOuter(
        new JoinTable(innerBuffer, innerKeys, nullAware), resume(outerBuffer, outerRows));
  }

  /** Buffers a batch of rows, and returns whether there may be more. */
  private boolean read(LocalCursor rows, int count, List<LocalRow> buffer) {
    long bytes = 0;
    for (int i = 0; i < count && bytes < BATCH_BYTES; i++) {
      LocalRow row = rows.next();
      if (row == null) {
        return false;
      }
      long size = BufferMemory.sizeOf(row) + 2L * BufferMemory.ENTRY_BYTES;
      rowMemory.add(size);
      bytes += size;
      buffer.add(row);
    }
    return true;
  }

  private static LocalCursor resume(List<LocalRow> buffered, LocalCursor rest) {
    Iterator<LocalRow> first = buffered.iterator();
    return () -> first.hasNext() ? first.next() : rest.next();
  }

  private boolean isOrderRequired() {
    ScanHints.Order order = definition.outerHints().order();
    return order != null && order.status().isSatisfied();
  }

  /** Tests the rest of the condition on rows with matching keys. */
  private boolean matches(LocalRow outerRow, LocalRow innerRow, boolean matchedBefore) {
    run.context().checkCancelled();
    for (Expression conjunct : residual) {
      if (!Boolean.TRUE.equals(conjunct.eval(pair.apply(outerRow, innerRow)))) {
        return false;
      }
    }
    if (matchedBefore && kind == JoinKind.SINGLE) {
      throw tooManyRows();
    }
    return true;
  }

  /** Returns the error for a scalar subquery that has several rows. */
  public static SqlException tooManyRows() {
    return SqlError.SUBQUERY_TOO_MANY_ROWS.exception(
        "A subquery that is used as a value returned more than one row. Add a condition, an aggregate function or LIMIT 1.");
  }

  /** Returns the row, if any, that follows the matches of an outer row. */
  private LocalRow conclude(LocalRow outerRow, boolean matched) {
    return switch (kind) {
      case INNER -> null;
      case LEFT, FULL, SINGLE -> matched ? null : outerRow.concat(innerNulls);
      case SEMI -> matched ? outerRow : null;
      case ANTI -> matched ? null : outerRow;
      case EXISTENCE -> outerRow.concat(matched ? TRUE : FALSE);
    };
  }

  /** Streams the outer rows past a table of all inner rows. */
  private LocalCursor probeWithOuter(JoinTable table, LocalCursor outerRows) {
    return new LocalCursor() {
      private final Iterator<Entry> unmatched = table.entries().iterator();
      private Iterator<Entry> candidates;
      private LocalRow current;
      private boolean matched;

      @Override
      public LocalRow next() {
        while (current != null || advance()) {
          LocalRow result = nextMatch();
          if (result == null) {
            result = conclude(current, matched);
            current = null;
          }
          if (result != null) {
            return result;
          }
        }
        while (kind == JoinKind.FULL && unmatched.hasNext()) {
          Entry entry = unmatched.next();
          if (!entry.matched) {
            return outerNulls.concat(entry.row);
          }
        }
        return null;
      }

      private boolean advance() {
        current = outerRows.next();
        matched = false;
        candidates = current == null ? null : table.candidates(current, outerKeys).iterator();
        return current != null;
      }

      private LocalRow nextMatch() {
        while (candidates.hasNext()) {
          Entry entry = candidates.next();
          if (matches(current, entry.row, matched)) {
            matched = true;
            entry.matched = true;
            if (!kind.returnsInner()) {
              current = current.dependingOn(entry.row.origin());
              break;
            }
            if (kind != JoinKind.SINGLE) {
              return current.concat(entry.row);
            }
            // A consumer that stops at this row must not miss the error for a second match.
            candidates.forEachRemaining(other -> matches(current, other.row, true));
            return current.concat(entry.row);
          }
        }
        return null;
      }
    };
  }

  /** Streams the inner rows past a table of outer rows. */
  private LocalCursor probeWithInner(JoinTable table, LocalCursor innerRows) {
    return LocalCursor.concat(new InnerProbe(table, innerRows)::nextResults);
  }

  /**
   * Collects matches by outer row, and returns them in the order of the outer rows. Unless that
   * order is required, it returns what it has whenever many matches have accumulated.
   */
  private final class InnerProbe {
    private final JoinTable table;
    private final LocalCursor innerRows;
    private final long pendingMax;
    private int unmatched;
    private boolean finished;

    InnerProbe(JoinTable table, LocalCursor innerRows) {
      this.table = table;
      this.innerRows = innerRows;
      this.unmatched = table.entries().size();
      boolean buffersAll = kind == JoinKind.SINGLE || (isOrderRequired() && unmatched > 1);
      this.pendingMax = buffersAll ? Long.MAX_VALUE : unmatched + (long) BATCH_ROWS;
    }

    LocalCursor nextResults() {
      matchMemory.clear();
      if (finished) {
        return null;
      }
      List<LocalRow> innerOnly = new ArrayList<>();
      long pending = 0;
      while (pending < pendingMax && !finished) {
        LocalRow row = kind.returnsInner() || unmatched > 0 ? innerRows.next() : null;
        finished = row == null;
        int found = finished ? 0 : probe(row);
        if (found == 0 && !finished && kind == JoinKind.FULL) {
          innerOnly.add(outerNulls.concat(row));
          found = 1;
        }
        if (found > 0 && kind.returnsInner()) {
          matchMemory.add(BufferMemory.sizeOf(row) + 8L * found);
          pending += found;
        }
      }
      Iterator<Entry> entries = table.entries().iterator();
      return resume(
          innerOnly, LocalCursor.concat(() -> entries.hasNext() ? results(entries.next()) : null));
    }

    private int probe(LocalRow row) {
      int found = 0;
      for (Entry entry : table.candidates(row, innerKeys)) {
        if ((entry.matched && !kind.returnsInner()) || !matches(entry.row, row, entry.matched)) {
          continue;
        }
        unmatched -= entry.matched ? 0 : 1;
        entry.matched = true;
        found++;
        if (kind.returnsInner()) {
          if (entry.pending == null) {
            entry.pending = new ArrayList<>(1);
          }
          entry.pending.add(row);
        } else {
          entry.row = entry.row.dependingOn(row.origin());
        }
      }
      return found;
    }

    private LocalCursor results(Entry entry) {
      if (entry.pending == null) {
        LocalRow last = finished ? conclude(entry.row, entry.matched) : null;
        return last == null ? LocalCursor.EMPTY : LocalCursor.of(List.of(last));
      }
      Iterator<LocalRow> matches = entry.pending.iterator();
      entry.pending = null;
      return () -> matches.hasNext() ? entry.row.concat(matches.next()) : null;
    }
  }

  @Override
  public double estimateRowsRead() {
    return estimate().read();
  }

  /** The next join looks up only the returned rows, not all that earlier joins have read. */
  private record Estimate(double read, double returned) {
    static Estimate of(LocalOperator rows) {
      if (rows instanceof JoinOperator join) {
        return join.estimate();
      }
      double read = rows.estimateRowsRead();
      return new Estimate(read, read);
    }
  }

  private Estimate estimate() {
    Estimate before = Estimate.of(outer);
    double innerRows =
        inner.estimateRowsRead() * (definition.lookup() == null ? 1 : before.returned());
    return new Estimate(before.read() + innerRows, Math.max(before.returned(), innerRows));
  }

  @Override
  public String describe() {
    JoinCondition condition = definition.condition();
    String strategy =
        definition.lookup() != null
            ? "Index join"
            : condition.keys().isEmpty() ? "Nested loop join" : "Hash join";
    List<Expression> conjuncts = condition.conjuncts();
    return "%s (%s)%s"
        .formatted(strategy, kind.label(), conjuncts.isEmpty() ? "" : " on " + run.sql(conjuncts));
  }
}
