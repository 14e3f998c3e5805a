package io.arrowraft.sql.binlog.capture;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.ChangeIterator;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** Appends the commits of one interval of timestamps to the log. */
final class CaptureRound {
  /** Ends a round early, which limits the versions of the catalog in memory. */
  private static final int CATALOG_VERSIONS_MAX = 64;

  private final KvClient client;
  private final BinlogAppender log;
  private final RowFormat.Cache formats;
  private final Timestamp from;
  private Timestamp to;

  /** The catalog at {@link #from}, and after each of its changes. */
  private final NavigableMap<Timestamp, LoggedCatalog> versions = new TreeMap<>();

  /**
   * The end of a round.
   *
   * @param bytes the size of the changes that it has sorted
   */
  record Result(Timestamp to, LoggedCatalog catalog, long bytes) {}

  /** Creates the round that continues after another one, up to a timestamp that has passed. */
  CaptureRound(
      KvClient client, BinlogAppender log, RowFormat.Cache formats, Result previous, Timestamp to) {
    this.client = client;
    this.log = log;
    this.formats = formats;
    this.from = previous.to();
    this.to = to;
    versions.put(from, previous.catalog());
  }

  Result run(long sortBytes) {
    readCatalog();
    try (RowChanges rows =
        new RowChanges(
            sortBytes,
            formats,
            (id, commit) -> versions.lowerEntry(commit).getValue().followed(id))) {
      new ChangeIterator(client, rowQueries(), log::keepAlive).forEachRemaining(rows::add);
      long bytes = rows.sort();
      // The time of a rewrite is unknown, so a consumer that starts anywhere in the round must
      // fail.
      List<String> rewrites = rewrites();
      if (!rewrites.isEmpty()) {
        // A successor that continued within the round would not learn of the rewrites.
        log.deferPublication();
      }
      rewrites.forEach(reason -> log.gap(from.next(), reason));
      versions
          .tailMap(from, false)
          .forEach(
              (at, catalog) -> {
                rows.writeUpTo(at, log);
                new CatalogEvents(
                        client, log, formats, at, versions.lowerEntry(at).getValue(), catalog)
                    .write();
              });
      rows.writeUpTo(to, log);
      rewrites.forEach(reason -> log.gap(to, reason));
      return new Result(to, versions.lastEntry().getValue(), bytes);
    }
  }

  private void readCatalog() {
    List<ChangeRange> queries =
        LoggedCatalog.PREFIXES.stream()
            .map(prefix -> ChangeRange.of(prefix, MetaKeys.endOf(prefix), from, to))
            .toList();
    NavigableMap<Timestamp, List<CommittedChange>> commits = new TreeMap<>();
    new ChangeIterator(client, queries, log::keepAlive)
        .forEachRemaining(
            change -> {
              if (!change.commit().isAfter(to)) {
                commits.computeIfAbsent(change.commit(), absent -> new ArrayList<>()).add(change);
              }
              if (commits.size() > CATALOG_VERSIONS_MAX) {
                to = commits.pollLastEntry().getKey().previous();
              }
            });
    commits.forEach(
        (at, changes) -> {
          LoggedCatalog catalog = versions.lastEntry().getValue();
          List<CommittedChange> relevant =
              changes.stream().filter(change -> catalog.dependsOn(change.key())).toList();
          if (!relevant.isEmpty()) {
            versions.put(at, catalog.after(client, relevant));
          }
        });
  }

  /** Queries each table id for the time in which it is followed. Staged rows precede that time. */
  private List<ChangeRange> rowQueries() {
    Map<Long, ChangeRange> queries = new TreeMap<>();
    versions.forEach(
        (at, catalog) -> {
          Timestamp until = Objects.requireNonNullElse(versions.higherKey(at), to);
          for (long id : catalog.tables().keySet()) {
            if (catalog.followed(id) != null && until.isAfter(at)) {
              KeyRange keys = TableKeys.tableRange(id);
              Timestamp after = queries.containsKey(id) ? queries.get(id).after() : at;
              queries.put(
                  id, ChangeRange.of(keys.start(), keys.end(), after, until).withPreviousValues());
            }
          }
        });
    return List.copyOf(queries.values());
  }

  /** Describes the imports and range deletions of TiKV's clients, which change queries omit. */
  private List<String> rewrites() {
    List<KeyRange> ranges =
        client.awaitRead(client.calls().callPlacement(pd -> pd.rewritesSince(from)));
    return ranges.stream()
        .flatMap(
            range ->
                versions.values().stream()
                    .flatMap(catalog -> catalog.tables().values().stream())
                    .filter(
                        table ->
                            range
                                .intersection(
                                    Memcomparable.encode(TableKeys.tableRange(table.tableId())))
                                .isPresent()))
        .map(table -> "another client's import or range deletion has changed " + table.tableName())
        .distinct()
        .toList();
  }
}
