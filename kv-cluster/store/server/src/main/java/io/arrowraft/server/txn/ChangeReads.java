package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.SafePointPassedException;
import io.arrowraft.server.state.Retentions;
import io.arrowraft.storage.mvcc.ChangeScan;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccChange;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;

/**
 * Reads the changes committed in one region between two timestamps. Keys are unencoded user keys.
 */
public final class ChangeReads {
  /**
   * Maximum number of write records scanned per page. Limits a page to a few milliseconds of
   * scanning, even if few of the records match the query.
   */
  private static final long RECORDS_MAX = 1 << 18;

  private static final int LOCKS_MAX = 256;

  private ChangeReads() {}

  /**
   * A request for one page of changes.
   *
   * @param start inclusive; empty for the region's start
   * @param end exclusive; empty for the region's end
   * @param from the resume position, whose key is {@code start}; empty for the first page
   */
  public record Request(
      Bytes start, Bytes end, ChangeScan.ChangeFilter wanted, Optional<ChangeScan.Position> from) {}

  /**
   * The result of reading one page of changes. If locks block the read, it holds those locks and no
   * changes.
   */
  public record Result(
      List<LockedKey> locks, List<MvccChange> changes, Optional<ChangeScan.Position> rest) {}

  /**
   * Reads one page.
   *
   * @param view a view at the upper timestamp, which determines the blocking locks
   * @param bytesMax the size at which a page is full; the change that reaches it is included
   * @param changedKeys returns the changed keys in an encoded range, if they are known without a
   *     scan
   */
  public static Result read(
      RegionSnapshot snapshot,
      Request request,
      ReadView view,
      long bytesMax,
      Function<KeyRange, Optional<SortedSet<Bytes>>> changedKeys) {
    ChangeScan.ChangeFilter wanted = request.wanted();

    KeyRange range = rangeOf(snapshot, request);
    // Reading the full state at a timestamp does not depend on older, possibly collected versions.
    requireRetained(snapshot, range, isWholeState(wanted) ? wanted.upTo() : wanted.after());
    Optional<SortedSet<Bytes>> keys = changedKeys.apply(range);
    ChangeScan.Page page =
        ChangeScan.run(
            snapshot.data(),
            range,
            keys,
            wanted,
            request.from(),
            new ChangeScan.Limits(bytesMax, RECORDS_MAX));
    // Check for locks up to and including the next page's first key, because this page may contain
    // some of that key's versions.
    KeyRange read =
        page.nextPage()
            .map(rest -> KeyRange.point(Memcomparable.encode(rest.key())).end())
            .map(end -> new KeyRange(range.start(), end).within(range))
            .orElse(range);
    List<LockedKey> locks = blocking(snapshot, read, view);
    if (!locks.isEmpty()) {
      return new Result(locks, List.of(), Optional.empty());
    }
    // Polling an idle region is not load: it must not make the region hot.
    if (!keys.map(SortedSet::isEmpty).orElse(false)) {
      snapshot.load().onRead(QueryKind.SCAN, page.changes().size(), page.statistics().valueBytes());
    }
    return new Result(List.of(), page.changes(), page.nextPage());
  }

  /** Returns the encoded keys of a request within the region, which must contain its start. */
  public static KeyRange rangeOf(RegionSnapshot snapshot, Request request) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    if (!request.start().isEmpty()) {
      bounds.requireContains(Memcomparable.encode(request.start()));
    }
    return Memcomparable.encode(new KeyRange(request.start(), request.end()))
        .within(bounds.range());
  }

  private static void requireRetained(RegionSnapshot snapshot, KeyRange range, long oldest) {
    if (Timestamps.isAfter(snapshot.safePoint(), oldest)) {
      long since =
          Retentions.since(Retentions.stored(snapshot.data(), snapshot.region()), range)
              .orElse(snapshot.safePoint());
      if (Timestamps.isAfter(since, oldest)) {
        throw new SafePointPassedException("The read at", oldest, since);
      }
    }
  }

  private static boolean isWholeState(ChangeScan.ChangeFilter wanted) {
    return wanted.after() == 0 && wanted.newestOnly();
  }

  private static List<LockedKey> blocking(RegionSnapshot snapshot, KeyRange range, ReadView view) {
    try (MvccReader reader = TxnReads.reader(snapshot)) {
      return reader.blocking(range, LOCKS_MAX, view);
    }
  }
}
