package io.arrowraft.pd.schema;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.LruCache;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The schema leases of each table, by holder. A lease is identified by its start, the timestamp at
 * which its holder read the schema. A lease that is not tracked still counts toward {@link
 * #latestStart}, so the limits affect only how long a schema change waits.
 */
public final class SchemaLeaseRegistry {
  /** The number of tables to track; each takes about 100 bytes, as does each of its holders. */
  public static final int TABLES_MAX = 65_536;

  /** The length of a lease, after which the registry stops tracking its holder. */
  public static final Duration LEASE = Duration.ofSeconds(4);

  private static final int HOLDERS_MAX = 4 * TABLES_MAX;

  /**
   * A client.
   *
   * @param certificate keeps a client from releasing the leases of one with another identity
   */
  public record Holder(String certificate, long id) {}

  /** Bounds on the starts of one holder's leases. */
  private record Starts(long earliest, long latest) {}

  private static final class TableLeases {
    final Map<Holder, Starts> holders = new LinkedHashMap<>(4);
    long latestUntracked;
    long revokedBefore;
  }

  private final LruCache<Long, TableLeases> tables;
  private int holders;

  /** Upper bound on the timestamps of all leases and revocations of tables that are not tracked. */
  private long forgotten;

  public SchemaLeaseRegistry(int tablesMax) {
    this.tables =
        LruCache.ofEntries(
            tablesMax,
            (id, evicted) -> {
              untrack(evicted, Long.MAX_VALUE);
              forgotten =
                  Math.max(forgotten, Math.max(evicted.latestUntracked, evicted.revokedBefore));
            });
  }

  /**
   * Empties the registry at the start of a leader's term.
   *
   * @param issued upper bound on the timestamps that earlier leaders have issued
   */
  public void reset(long issued) {
    tables.clear();
    holders = 0;
    forgotten = issued;
  }

  /** Grants a lease and returns true, unless leases with this start may have been revoked. */
  public boolean acquire(long tableId, Holder holder, long start) {
    TableLeases leases = of(tableId);
    if (start < Math.max(forgotten, leases.revokedBefore)) {
      return false;
    }
    Starts known = leases.holders.get(holder);
    if (known != null) {
      leases.holders.put(
          holder, new Starts(Math.min(known.earliest, start), Math.max(known.latest, start)));
    } else if (holders < HOLDERS_MAX) {
      untrack(leases, expiredAt(start));
      leases.holders.put(holder, new Starts(start, start));
      holders++;
    } else {
      leases.latestUntracked = Math.max(leases.latestUntracked, start);
    }
    return true;
  }

  /** Denies all further leases that start before {@code before}. */
  public void revoke(long tableId, long before) {
    TableLeases leases = of(tableId);
    leases.revokedBefore = Math.max(leases.revokedBefore, before);
    untrack(leases, expiredAt(before));
  }

  /** Records that a holder has stopped using its leases that start before {@code before}. */
  public void release(long tableId, Holder holder, long before) {
    TableLeases leases = of(tableId);
    Starts known = leases.holders.get(holder);
    if (known != null && known.latest >= before) {
      leases.holders.put(holder, new Starts(Math.max(known.earliest, before), known.latest));
    } else if (known != null) {
      leases.holders.remove(holder);
      holders--;
    }
  }

  /** Returns the tracked clients, other than {@code caller}, that may hold an earlier lease. */
  public List<Holder> others(long tableId, Holder caller, long before) {
    return of(tableId).holders.entrySet().stream()
        .filter(each -> !each.getKey().equals(caller) && each.getValue().earliest < before)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns an upper bound on the start of every unreleased lease of another client that starts
   * before {@code before}, or 0.
   */
  public long latestStart(long tableId, Holder caller, long before) {
    TableLeases leases = of(tableId);
    long latest = Math.max(forgotten, leases.latestUntracked);
    for (Holder other : others(tableId, caller, before)) {
      latest = Math.max(latest, leases.holders.get(other).latest);
    }
    return Math.min(before, latest);
  }

  private TableLeases of(long tableId) {
    return tables.computeIfAbsent(tableId, id -> new TableLeases());
  }

  private static long expiredAt(long timestamp) {
    return Timestamp.of(
            Math.max(0, new Timestamp(timestamp).physicalMillis() - LEASE.toMillis()), 0)
        .value();
  }

  private void untrack(TableLeases leases, long before) {
    for (Iterator<Starts> all = leases.holders.values().iterator(); all.hasNext(); ) {
      long latest = all.next().latest;
      if (latest < before) {
        leases.latestUntracked = Math.max(leases.latestUntracked, latest);
        all.remove();
        holders--;
      }
    }
  }
}
