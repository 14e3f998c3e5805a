package io.arrowraft.sql.execute.local.access;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.PairReader;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.RowOrigin;
import io.arrowraft.sql.expression.correlation.OuterValue;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;

/** Reads the rows of a stored table that its {@link ScanHints} select. */
public final class TableScanOperator extends LocalOperator {
  private static final List<Object[]> NO_LOOKUP = List.<Object[]>of(new Object[0]);
  private static final int FIRST_PAGE_ROWS = 256;

  /** The first page of a scan with a limit, if a predicate may reject most of its rows. */
  private static final int FILTERED_PAGE_ROWS_MIN = 32;

  /** The number of keys up to which rival paths are counted. */
  private static final int PROBED_KEYS_MAX = 512;

  private static final int PROBED_RANGES_MAX = 16;

  /** Up to this many rows, the span of an integer key is accepted as the estimate. */
  private static final int TRUSTED_SPAN_MAX = 4096;

  /** The assumed number of rows for a join key that is not unique. */
  private static final int ROWS_PER_LOOKUP = 10;

  /**
   * A path with the properties that each execution needs.
   *
   * @param entries decodes index entries that have all needed columns; otherwise null
   * @param summary describes the path for the statement's statistics
   */
  private record Candidate(
      KeyPath path,
      boolean ordered,
      boolean residual,
      Function<KeyValue, Object[]> entries,
      String summary) {}

  private record Choice(Candidate candidate, KeySet keys) {}

  private final TableSchema table;
  private final ScanHints hints;
  private final OptionalLong timestamp;
  private final boolean onlyScan;

  /** Null unless the rows are locked. */
  private final LockWaitPolicy wait;

  private final StoredSizes sizes;
  private final List<Candidate> candidates;
  private final boolean descending;
  private final CatalystRowDecoder decoder;
  private final BufferMemory memory;

  /** The choice of this execution's estimate, until the scan is opened; otherwise null. */
  private Choice estimated;

  /** The choice of the last execution, if it was measured; otherwise null. */
  private Choice measured;

  /**
   * @param onlyScan whether the query reads nothing else, so that the scan may lock complete
   *     primary keys in the request that reads them, or read one key without a timestamp
   */
  public TableScanOperator(
      SqlTable source,
      List<Attribute> output,
      ScanHints hints,
      boolean onlyScan,
      StoredSizes sizes,
      CatalystBinder binder) {
    super(binder.run(), output, List.of());
    this.table = source.tableSchema();
    this.hints = hints;
    this.timestamp = source.timestamp();
    this.onlyScan = onlyScan;
    this.wait = source.lock().orElse(null);
    if (source.excludesChildren()) {
      run.excludeChildrenOf(table.tableName());
    }
    this.sizes = sizes;
    this.decoder = new CatalystRowDecoder(table, output, hints.columns());
    PathRanking ranking =
        new PathRanking(
            table,
            output,
            hints,
            operand -> {
              Expression bound = binder.bind(operand, List.of());
              return () -> bound.eval(LocalRow.EMPTY);
            });
    this.candidates =
        Stream.concat(Stream.of(ranking.best()), ranking.rivals().stream())
            .map(
                path ->
                    new Candidate(
                        path,
                        ranking.isOrdered(path),
                        ranking.hasResidual(path),
                        (path.index() == null || wait != null)
                            ? null
                            : decoder.ofEntries(path.index()),
                        describe(path, false, false)))
            .toList();
    this.descending = ranking.isDescending();
    this.memory = new BufferMemory(run);
    run.onReset(() -> estimated = null);
  }

  @Override
  protected LocalCursor start() {
    Choice choice = estimated == null ? choose() : estimated;
    estimated = null;
    measured = run.profile() == null ? null : choice;
    KeyPath path = choice.candidate().path();
    run.context().trace().onAccess(choice.candidate().summary());
    boolean ordered = choice.candidate().ordered();
    if (hints.order() != null) {
      hints.order().status().set(ordered);
    }
    if (locksWhileReading(choice)) {
      List<Bytes> keys = choice.keys().points();
      Map<Bytes, Bytes> rows =
          run.fetch(handle().lockRows(run.context().transaction(), keys, wait));
      run.afterLock(table.tableName(), rows);
      return rows(
          PageFetcher.inOrder(PairReader.pairs(rows), ordered && descending),
          this::untracked,
          null);
    }
    if (onlyScan
        && run.context().reads().canReadLatest()
        && choice.keys().points().size() == 1
        && (path.index() == null || isCovering(choice.candidate()))) {
      Bytes key = choice.keys().points().get(0);
      CompletableFuture<LatestValue> read = run.context().reads().getLatest(key);
      // Like any other retry, a repetition at a timestamp counts as the same round trip.
      if (run.context().await(read).isKnown()) {
        LatestValue latest = run.fetch(read);
        List<KeyValue> page =
            latest.value().isEmpty() ? List.of() : List.of(new KeyValue(key, latest.value().get()));
        return rows(page, path.index() == null ? this::untracked : covered(choice), null);
      }
    }
    if (timestamp.isEmpty()) {
      run.context()
          .reads()
          .beforeScan(
              table.tableName(),
              reader(),
              path.index() == null ? null : path.index().name(),
              choice.keys()::asRanges,
              wait != null);
    }
    PageFetcher pages =
        new PageFetcher(
            run,
            new PairReader(reader(), table, path.index()),
            choice.keys(),
            ordered && descending,
            ordered || !path.usesLookup(),
            firstPageRows(choice));
    if (wait != null && !wait.skipLocked() && !path.usesLookup()) {
      pages.onAbsent(
          key -> run.absentKeys().add(new RowOrigin.Stored(table.tableName(), key, null, wait)));
    }
    return LocalCursor.concat(
        () -> {
          List<KeyValue> page = pages.next();
          if (page == null) {
            memory.clear();
            return null;
          }
          if (isCovering(choice.candidate())) {
            return rows(page, covered(choice), pages);
          }
          if (path.index() != null && !page.isEmpty()) {
            var index = handle().index(path.index().name());
            page = run.fetch(index.storedRows(reader(), page));
          }
          return rows(page, wait == null ? this::untracked : this::tracked, pages);
        });
  }

  private TransactionalReader reader() {
    return timestamp.isEmpty()
        ? run.context().reads().readerOf(table.tableName(), run.reader())
        : run.context().engine().client().snapshotAt(new Timestamp(timestamp.getAsLong()));
  }

  private TableHandle handle() {
    return run.context().table(table.tableName());
  }

  /** Locking is possible in the same request unless a limit may exclude some of the rows. */
  private boolean locksWhileReading(Choice choice) {
    int points = choice.keys().points().size();
    return wait != null
        && onlyScan
        && choice.candidate().path().index() == null
        && points > 0
        && points <= PageFetcher.PAGE_ROWS_MAX
        && (hints.limit() == null || (points == 1 && hints.limit().rows().getAsLong() > 0));
  }

  private LocalCursor rows(
      List<KeyValue> page, Function<KeyValue, LocalRow> decoding, PageFetcher pages) {
    long bytes = 0;
    for (KeyValue pair : page) {
      bytes += pair.key().length() + pair.value().length() + 2L * BufferMemory.ENTRY_BYTES;
    }
    memory.clear();
    memory.add(bytes);
    run.countRowsRead(page.size());
    if (pages != null) {
      pages.grow(page.size(), bytes);
    }
    Iterator<KeyValue> remaining = page.iterator();
    return () -> {
      while (remaining.hasNext()) {
        run.context().checkCancelled();
        LocalRow row = decoding.apply(remaining.next());
        if (row != null) {
          return row;
        }
      }
      return null;
    };
  }

  private static Function<KeyValue, LocalRow> covered(Choice choice) {
    return entry -> new LocalRow(choice.candidate().entries().apply(entry), null);
  }

  private LocalRow untracked(KeyValue stored) {
    return new LocalRow(decoder.decode(stored), null);
  }

  /** Returns a row that is locked if it reaches the result, or null if it was skipped. */
  private LocalRow tracked(KeyValue stored) {
    if (wait.skipLocked() && run.skippedRows().contains(stored.key())) {
      return null;
    }
    return new LocalRow(
        decoder.decode(stored),
        new RowOrigin.Stored(table.tableName(), stored.key(), stored.value(), wait));
  }

  /**
   * Returns whether the index entries suffice. After a transaction has replaced a row that is newer
   * than its snapshot, it still sees the old entry, which only the row shows to be obsolete.
   */
  private boolean isCovering(Candidate candidate) {
    return candidate.entries() != null && !run.context().hasWritten(table.tableName());
  }

  private boolean stopsAtLimit(Candidate candidate) {
    return hints.limit() != null && (hints.order() == null || candidate.ordered());
  }

  private int firstPageRows(Choice choice) {
    Candidate candidate = choice.candidate();
    if (!stopsAtLimit(candidate)) {
      boolean batch = candidate.path().usesLookup() || !choice.keys().points().isEmpty();
      return batch ? 4 * FIRST_PAGE_ROWS : FIRST_PAGE_ROWS;
    }
    long wanted = Math.min(PageFetcher.PAGE_ROWS_MAX, hints.limit().rows().getAsLong());
    return (int) Math.max(wanted, candidate.residual() ? FILTERED_PAGE_ROWS_MIN : 1);
  }

  /** Takes the best path, unless a count of the first keys shows that a rival has fewer. */
  private Choice choose() {
    Candidate best = candidates.get(0);
    if (candidates.size() == 1) {
      return new Choice(
          best,
          best.path().resolve(best.path().usesLookup() ? hints.lookup().tuples() : NO_LOOKUP));
    }
    List<Choice> choices =
        candidates.stream().map(each -> new Choice(each, each.path().resolve(NO_LOOKUP))).toList();
    List<CompletableFuture<Long>> counts = choices.stream().map(this::probe).toList();
    run.fetch(CompletableFuture.allOf(counts.toArray(CompletableFuture<?>[]::new)));
    Choice chosen = choices.get(0);
    long fewest = Long.MAX_VALUE;
    for (int i = 0; i < choices.size(); i++) {
      long count = run.context().await(counts.get(i));
      if (count < fewest) {
        fewest = count;
        chosen = choices.get(i);
      }
    }
    return chosen;
  }

  /** Counts the keys of a choice; the result is {@code Long.MAX_VALUE} if there are many. */
  private CompletableFuture<Long> probe(Choice choice) {
    List<KeyRange> ranges = choice.keys().ranges();
    if (ranges.isEmpty() || !choice.candidate().path().isRestricted()) {
      return CompletableFuture.completedFuture(
          ranges.isEmpty() ? choice.keys().points().size() : Long.MAX_VALUE);
    }
    List<KeyRange> sample = ranges.subList(0, Math.min(ranges.size(), PROBED_RANGES_MAX));
    CompletableFuture<Double> total = CompletableFuture.completedFuture(0.0);
    for (KeyRange range : sample) {
      ScanRange keys = ScanRange.of(range.start(), range.end()).withoutValues();
      total =
          total.thenCombine(
              reader().scan(keys, PROBED_KEYS_MAX),
              (sum, page) ->
                  page.continuation().isPresent()
                      ? Double.POSITIVE_INFINITY
                      : sum + page.pairs().size());
    }
    return total.thenApply(sum -> (long) (sum * ranges.size() / sample.size()));
  }

  /** Returns whether the keys are unknown until another part of the query has run. */
  private boolean hasDeferredKeys() {
    return candidates.get(0).path().usesLookup()
        || hints.filters().stream()
            .anyMatch(
                filter ->
                    filter.exists(
                        part -> part instanceof ScalarSubquery || part instanceof OuterValue));
  }

  @Override
  public double estimateRowsRead() {
    Candidate best = candidates.get(0);
    if (best.path().isPoints()) {
      return best.path().rows();
    } else if (best.path().usesLookup()) {
      return ROWS_PER_LOOKUP;
    } else if (stopsAtLimit(best) && !best.residual()) {
      double limit = (double) hints.limit().rows().getAsLong();
      return limit <= TRUSTED_SPAN_MAX ? limit : Math.min(limit, countRows());
    }
    return countRows();
  }

  private double countRows() {
    KeyPath best = candidates.get(0).path();
    if (hasDeferredKeys() && best.rows() <= TRUSTED_SPAN_MAX) {
      return best.rows();
    }
    if (run.assumedRangeRows() >= 0 && !best.isSliceOfIntegers()) {
      return (double) run.assumedRangeRows();
    }
    if (hasDeferredKeys()) {
      return sizes.rows(table, null, List.of(TableKeys.tableRange(table.tableId())), run.context());
    }
    Choice choice = choose();
    estimated = choice;
    KeySet keys = choice.keys();
    if (keys.ranges().isEmpty()) {
      return keys.points().size();
    }
    KeyPath path = choice.candidate().path();
    double span = path.isSliceOfIntegers() ? keys.integerSpan() : Double.POSITIVE_INFINITY;
    if (span <= TRUSTED_SPAN_MAX) {
      return span;
    }
    // A wide span is evidence against the last execution, unless the range is open.
    return run.assumedRangeRows() >= 0 && Double.isInfinite(span)
        ? (double) run.assumedRangeRows()
        : sizes.rows(table, path.index(), keys.ranges(), run.context());
  }

  @Override
  public String describe() {
    Choice choice = measured != null ? measured : hasDeferredKeys() ? null : choose();
    Candidate candidate = choice == null ? candidates.get(0) : choice.candidate();
    KeyPath path = candidate.path();
    if (hints.order() != null) {
      hints.order().status().set(candidate.ordered());
    }
    StringBuilder line =
        new StringBuilder(describe(path, isCovering(candidate), candidate.ordered()));
    if (path.usesLookup()) {
      line.append(", join keys");
    } else if (choice != null && path.isRestricted()) {
      boolean points = choice.keys().ranges().isEmpty();
      int count = points ? choice.keys().points().size() : choice.keys().ranges().size();
      line.append(", ").append(count).append(points ? " key" : " range");
      line.append(count == 1 ? "" : "s");
    }
    if (candidate.ordered() && !path.isPoints()) {
      line.append(descending ? ", descending" : ", ascending");
    }
    if (wait != null) {
      line.append(choice != null && locksWhileReading(choice) ? ", locks keys" : ", for update");
      line.append(
          wait.skipLocked() ? " skip locked" : wait.equals(LockWaitPolicy.NOWAIT) ? " nowait" : "");
    }
    return line.toString();
  }

  private String describe(KeyPath path, boolean covering, boolean ordered) {
    StringBuilder line = new StringBuilder();
    line.append(path.isPoints() ? "Get " : path.isRestricted() ? "Range scan " : "Full scan ");
    line.append(table.name());
    if (path.index() != null) {
      line.append(covering ? " by covering index " : " by index ").append(path.index().name());
    } else if (path.isRestricted() || ordered) {
      line.append(" by primary key");
    }
    if (path.isRestricted()) {
      line.append(
          table.columns().stream()
              .filter(path.restrictedColumns()::contains)
              .map(Column::name)
              .collect(Collectors.joining(", ", " on (", ")")));
    }
    return line.toString();
  }
}
