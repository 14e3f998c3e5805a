package io.arrowraft.spark.cluster.history;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.spark.changelog.reader.ChangePages;
import io.arrowraft.spark.changelog.reader.ChangeSource;
import io.arrowraft.spark.changelog.reader.ChangeTask;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@link ClusterHistory} that reads the MVCC versions in the stores. */
public record StoredHistory(ClusterLocation location) implements ClusterHistory {
  private static final long IMPORT_POLL_MILLIS = 200;
  private static final KeyRange SCHEMAS = KeyRange.prefix(MetaKeys.tables().toByteArray());

  private AsyncClient client() {
    return SharedClients.instance().to(location).client();
  }

  @Override
  public String clusterId() {
    return Long.toUnsignedString(
        ClusterFailures.translated(() -> client().await(client().placement().clusterId())));
  }

  @Override
  public List<CatalogChange> catalogChanges(long after, long upTo) {
    return catalog(SCHEMAS, after, upTo, ChangeTask.Kind.CHANGES)
        .sorted(Comparator.comparingLong(CatalogChange::commit))
        .toList();
  }

  @Override
  public Optional<TableSchema> tableWithId(long tableId, long timestamp) {
    return catalog(SCHEMAS, 0, timestamp, ChangeTask.Kind.STATE)
        .flatMap(change -> change.after().stream())
        .filter(table -> table.tableId() == tableId)
        .findFirst();
  }

  @Override
  public Optional<TableSchema> tableAt(TableName name, long timestamp) {
    return catalog(KeyRange.point(MetaKeys.table(name)), 0, timestamp, ChangeTask.Kind.STATE)
        .flatMap(change -> change.after().stream())
        .findFirst();
  }

  private Stream<CatalogChange> catalog(
      KeyRange schemas, long after, long upTo, ChangeTask.Kind kind) {
    Pages pages = new Pages(client(), ChangeTask.of(List.of(schemas), after, upTo, kind));
    return Stream.iterate(pages.next(), Optional::isPresent, page -> pages.next())
        .flatMap(page -> page.orElseThrow().stream())
        .map(
            change -> {
              TableName name = MetaKeys.tableOf(change.key());
              return new CatalogChange(
                  change.commit().value(),
                  change.previous().map(bytes -> SchemaRecords.decode(name, bytes)),
                  change.value().map(bytes -> SchemaRecords.decode(name, bytes)));
            });
  }

  @Override
  public Optional<Bytes> streamMarker(long tableId, String stream, long timestamp) {
    SnapshotReader then = client().snapshotAt(new Timestamp(timestamp));
    return ClusterFailures.translated(
        () -> client().await(then.get(MetaKeys.streamMarker(tableId, stream))));
  }

  @Override
  public ChangeSource changes() {
    return new Stores(location);
  }

  @Override
  public boolean hasChanges(KeyRange range, long after, long upTo) {
    return ClusterFailures.translated(
        () -> {
          Optional<ChangeRange> left =
              Optional.of(
                  ChangeRange.of(
                      range.start(), range.end(), new Timestamp(after), new Timestamp(upTo)));
          while (left.isPresent()) {
            ChangePage page = client().await(client().transactions().changes(left.get()));
            if (!page.changes().isEmpty()) {
              return true;
            }
            left = page.rest();
          }
          return lastRecovery(client(), range) > after || isRewritten(client(), range, after);
        });
  }

  @Override
  public boolean hasFewChanges(KeyRange range, long after, long upTo) {
    ChangeRange all =
        ChangeRange.of(range.start(), range.end(), new Timestamp(after), new Timestamp(upTo));
    return ClusterFailures.translated(
        () -> client().await(client().transactions().changes(all)).rest().isEmpty());
  }

  @Override
  public void awaitImports(KeyRange range, long upTo) {
    AsyncClient client = client();
    ClusterFailures.translated(
        () -> {
          Timestamp now = client.awaitRead(client.timestamp());
          while (client.awaitRead(ImportMarker.runningAt(client.snapshotAt(now))).stream()
              .anyMatch(
                  marker ->
                      marker.begun().value() < upTo
                          && marker.range().intersection(range).isPresent())) {
            Timestamp later = Timestamp.of(now.physicalMillis() + IMPORT_POLL_MILLIS, 0);
            now = client.awaitRead(client.transactions().after(later));
          }
          return null;
        });
  }

  private static long lastRecovery(AsyncClient client, KeyRange range) {
    return ClusterFailures.translated(
        () -> client.awaitRead(client.transactions().lastRecovery(range)).value());
  }

  private static boolean isRewritten(AsyncClient client, KeyRange range, long after) {
    return ClusterFailures.translated(
        () ->
            client.awaitRead(client.transactions().isRewrittenSince(range, new Timestamp(after))));
  }

  @Override
  public boolean hasRows(KeyRange range, long timestamp) {
    SnapshotReader then = client().snapshotAt(new Timestamp(timestamp));
    return ClusterFailures.translated(
        () -> !client().await(then.scan(range.start(), range.end(), 1)).pairs().isEmpty());
  }

  @Override
  public long safePoint() {
    return ClusterFailures.translated(
        () -> client().await(client().transactions().safePoint()).value());
  }

  private record Stores(ClusterLocation location) implements ChangeSource {
    private static final long serialVersionUID = 1L;

    @Override
    public ChangePages open(ChangeTask task) {
      return new Pages(SharedClients.instance().to(location).client(), task);
    }
  }

  /** Fetches one page at a time on demand, without prefetching. */
  private static final class Pages implements ChangePages {
    private final AsyncClient client;
    private final ChangeTask task;
    private final Deque<ChangeRange> left = new ArrayDeque<>();

    Pages(AsyncClient client, ChangeTask task) {
      this.client = client;
      this.task = task;
      Timestamp after = new Timestamp(task.after());
      Timestamp upTo = new Timestamp(task.upTo());
      for (KeyRange range : task.keyRanges()) {
        left.add(
            task.kind() != ChangeTask.Kind.CHANGES
                ? ChangeRange.state(range.start(), range.end(), upTo)
                : ChangeRange.of(range.start(), range.end(), after, upTo).withPreviousValues());
      }
    }

    @Override
    public Optional<List<CommittedChange>> next() {
      ChangeRange range = left.peek();
      if (range == null) {
        return Optional.empty();
      }
      ChangePage page =
          ClusterFailures.translated(() -> client.await(client.transactions().changes(range)));
      left.remove();
      page.rest().ifPresent(left::addFirst);
      if (left.isEmpty() && task.kind() == ChangeTask.Kind.CHANGES) {
        requireNoLoss(new KeyRange(task.keyRanges().get(0).start(), range.end()));
      }
      return Optional.of(
          task.kind() == ChangeTask.Kind.FIRST_ROWS
              ? page.changes().stream()
                  .map(
                      row ->
                          new CommittedChange(
                              row.key(), row.start(), range.upTo(), row.value(), Optional.empty()))
                  .toList()
              : page.changes());
    }

    /** Must follow the reads, because both events are recorded before they take effect. */
    private void requireNoLoss(KeyRange read) {
      long recovery = lastRecovery(client, read);
      if (recovery > task.after()) {
        throw incomplete(
            "the unsafe recovery at %s may have lost writes that were already delivered, and they are not reported as deletions"
                .formatted(Timestamps.describe(recovery)));
      }
      if (isRewritten(client, read, task.after())) {
        throw incomplete(
            "another TiKV client has since bypassed transactions with an import or a range deletion, which is not reported as changes");
      }
    }

    private RuntimeException incomplete(String reason) {
      return TikvException.of(
          TikvException.Code.INVALID_TIMESTAMP,
          ("The changes after %s are incomplete: %s. Rebuild the destination from the table's"
                  + " current rows. For a stream, use a new checkpoint and option '%s' = 'rows'.")
              .formatted(Timestamps.describe(task.after()), reason, ConnectorOption.CHANGES_START));
    }
  }
}
