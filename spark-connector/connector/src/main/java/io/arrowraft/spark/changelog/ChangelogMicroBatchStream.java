package io.arrowraft.spark.changelog;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.changelog.TableHistory.Route;
import io.arrowraft.spark.cluster.ExtensionsMarker;
import io.arrowraft.spark.options.ChangelogOptions;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;
import org.apache.spark.sql.connector.read.streaming.ReadAllAvailable;
import org.apache.spark.sql.connector.read.streaming.ReadLimit;
import org.apache.spark.sql.connector.read.streaming.ReportsSourceMetrics;
import org.apache.spark.sql.connector.read.streaming.SupportsTriggerAvailableNow;

/**
 * Micro-batch source of a table's changes, or of its rows for a {@link StreamedTable}. Offsets
 * identify the cluster and the table by id, and rows are decoded by column id with the schema that
 * the query was started with. A logged batch can therefore be replayed with any later schema and
 * under any later name.
 *
 * <p>The stream holds a service safe point at its offset, named after its checkpoint. The safe
 * point outlives the application, so that a stopped stream can resume.
 */
final class ChangelogMicroBatchStream
    implements MicroBatchStream, SupportsTriggerAvailableNow, ReportsSourceMetrics {
  /** The remedy when a checkpoint cannot be resumed. */
  static final String START_OVER =
      " Start the stream with a new checkpoint and option '"
          + ConnectorOption.CHANGES_START
          + "' = 'rows'.";

  /** The offset and the service safe point advance at least this often, even without changes. */
  private static final long IDLE_MILLIS_MAX = 60_000;

  private final ChangePlan plan;
  private final ChangeInterval interval;
  private final String checkpoint;
  private final String service;
  private final String clusterId;
  private final TableHistory history;

  /**
   * Timestamp at which this run of the stream started. {@code opened} is the table that the query
   * referred to at that timestamp.
   */
  private final long openedAt;

  private final TableSchema opened;

  /** Whether the checkpoint is known to belong to {@link #opened}. */
  private boolean verified;

  /** End of the stream under {@code Trigger.AvailableNow}. */
  private OptionalLong last = OptionalLong.empty();

  /**
   * Timestamp up to which the table is known to have no changes since the most recent start offset.
   */
  private long quietUpTo;

  private final BatchLimits limits;

  /** The latest timestamp up to which the stream could have read. */
  private long newest;

  /**
   * Creates a stream.
   *
   * @param checkpoint the checkpoint directory that Spark assigns to this source
   */
  ChangelogMicroBatchStream(ChangePlan plan, ChangeInterval interval, String checkpoint) {
    if (interval.upTo().isPresent()) {
      throw TikvException.of(
          TikvException.Code.INVALID_OPTION,
          "A change stream cannot have an end. Remove the options 'endingVersion' and"
              + " 'endingTimestamp'.");
    }
    this.plan = plan;
    this.interval = interval;
    this.checkpoint = checkpoint;
    this.service =
        "spark-stream-" + UUID.nameUUIDFromBytes(checkpoint.getBytes(StandardCharsets.UTF_8));
    this.clusterId = plan.cluster().history().clusterId();
    this.history = plan.history();
    this.openedAt = plan.cluster().timestamp();
    this.opened = plan.tableAt(history, openedAt);
    this.limits = new BatchLimits(plan);
    this.newest = openedAt;
  }

  @Override
  public Offset initialOffset() {
    return ClusterFailures.translated(
        () -> InitialOffset.loadOrStore(checkpoint, this::chooseStart));
  }

  /** A session without the extensions would miss the commits since {@code start()} returned. */
  private long unrecordedStart() {
    if (ExtensionsMarker.isMissingFrom(SparkSession.active())) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "The stream of the %s could miss its first commits, because the session started without the connector's jar. Pass the jar with --jars, or set option 'startingVersion'."
              .formatted(plan.description()));
    }
    return openedAt;
  }

  private ChangeOffset chooseStart() {
    ChangelogOptions options = plan.options();
    long start =
        interval
            .after()
            .orElseGet(
                () ->
                    options.fromRows() ? 0 : options.startedAt().orElseGet(this::unrecordedStart));
    if (start == 0 && options.fromRows()) {
      return ChangeOffset.BEFORE_ROWS;
    }
    // Offset 0 is reserved for the current rows, which are not the changes since version 1.
    start = Math.max(1, start);
    advanceServiceSafePoint(start);
    return new ChangeOffset(start, clusterId, origin(start));
  }

  private long origin(long version) {
    return version < openedAt
        ? history.origin(opened.tableId(), version, openedAt)
        : opened.tableId();
  }

  /**
   * Moves the service safe point to a timestamp; fails if garbage collection has passed it, unless
   * the table retains its changes. The stores then reject a read that is too old.
   */
  private void advanceServiceSafePoint(long timestamp) {
    if (!plan.cluster().registerSafePoint(service, timestamp, plan.options().retention())
        && !plan.isRetained()) {
      throw plan.garbageCollectedError(
          timestamp,
          "A stopped stream retains its changes for "
              + plan.options().retention().toSeconds()
              + " s (option '"
              + ConnectorOption.CHANGES_HOLD_SECONDS
              + "'). Start the stream with a new checkpoint and option '"
              + ConnectorOption.CHANGES_START
              + "' = 'rows'.",
          null);
    }
  }

  /**
   * Returns the table id of an offset. The first call checks that the checkpoint belongs to this
   * table.
   */
  private long tableOf(ChangeOffset offset) {
    if (verified) {
      return offset.hasTableId() ? offset.tableId() : origin(offset.version());
    }
    if (offset.hasTableId() && !offset.cluster().equals(clusterId)) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "The checkpoint was written for cluster %s, but table %s is in cluster %s. A backup does not contain changes."
                  .formatted(offset.cluster(), opened.tableName(), clusterId)
              + START_OVER);
    }
    long version = offset.version();
    advanceServiceSafePoint(version);
    long tableId = offset.hasTableId() ? offset.tableId() : origin(version);
    boolean isSameTable =
        offset.hasTableId()
            ? tableId == opened.tableId()
                || (version < openedAt
                    && history.follow(tableId, version, openedAt).tableId() == opened.tableId())
            : history.find(tableId, Math.min(version, openedAt)).isPresent();
    if (!isSameTable) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Table %s (id %d) is not the table that this checkpoint follows, at offset %s. If that table was renamed, use its new name."
                  .formatted(opened.tableName(), opened.tableId(), offset.json())
              + START_OVER);
    }
    verified = true;
    return tableId;
  }

  @Override
  public void prepareForTriggerAvailableNow() {
    last = OptionalLong.of(ClusterFailures.translated(this::triggerEnd));
  }

  private long triggerEnd() {
    return BatchClock.of(plan.cluster()).end(this);
  }

  @Override
  public ReadLimit getDefaultReadLimit() {
    return limits.readLimit();
  }

  @Override
  public Offset latestOffset() {
    throw new UnsupportedOperationException("Call latestOffset(Offset, ReadLimit) instead.");
  }

  @Override
  public Offset latestOffset(Offset start, ReadLimit limit) {
    return ClusterFailures.translated(
        () -> next(deserializeOffset(start.json()), !(limit instanceof ReadAllAvailable)));
  }

  /**
   * Returns the end offset of the next batch. Fails if the interval cannot be read, so that Spark
   * does not log it as a batch.
   */
  private ChangeOffset next(ChangeOffset start, boolean isLimited) {
    newest = last.orElseGet(this::triggerEnd);
    if (start.isInSnapshot()) {
      ChangeOffset snapshot = start.isBeforeRows() ? takeSnapshot() : start;
      KeyRange unread = keys(tableOf(snapshot), start.key(), Optional.empty());
      return snapshot.withKey(
          isLimited ? limits.endOfRows(unread, snapshot.version()) : Optional.empty());
    }
    long tableId = tableOf(start);
    long from = start.version();
    if (newest <= from) {
      return start;
    }
    long maxEndMillis = Timestamps.physicalMillis(from) + plan.options().batchSpan().toMillis();
    long end = Math.min(newest, Timestamps.lastOf(maxEndMillis));
    Route route = history.follow(tableId, from, end);
    if (route.spans().isEmpty() && end > openedAt) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "Table %s (id %d) was dropped or replaced before the stream's starting version %d."
                  .formatted(opened.tableName(), tableId, from + 1)
              + START_OVER);
    }
    plan.awaitImports(route.tableId(), end);
    long limited = isLimited ? limits.endOfChanges(route, from, end) : end;
    if (limited < end) {
      return new ChangeOffset(limited, clusterId, history.follow(tableId, from, limited).tableId());
    }
    boolean isIdle =
        last.isEmpty()
            && end == newest
            && Timestamps.physicalMillis(end) - Timestamps.physicalMillis(from) < IDLE_MILLIS_MAX
            && isQuiet(route, Math.max(from, quietUpTo), end);
    if (isIdle) {
      quietUpTo = end;
      return start;
    }
    return new ChangeOffset(end, clusterId, route.tableId());
  }

  private ChangeOffset takeSnapshot() {
    advanceServiceSafePoint(newest);
    verified = true;
    long tableId = history.follow(opened.tableId(), openedAt, newest).tableId();
    plan.awaitImports(tableId, newest);
    return new ChangeOffset(newest, clusterId, tableId);
  }

  private static KeyRange keys(long tableId, Optional<Bytes> from, Optional<Bytes> to) {
    KeyRange all = TableKeys.tableRange(tableId);
    return KeyRange.of(from.orElse(all.start()).toByteArray(), to.orElse(all.end()).toByteArray());
  }

  private boolean isQuiet(Route route, long after, long upTo) {
    return route.spans().size() == 1
        && !plan.cluster().history().hasChanges(TableKeys.tableRange(route.tableId()), after, upTo);
  }

  @Override
  public InputPartition[] planInputPartitions(Offset start, Offset end) {
    return ClusterFailures.translated(
        () -> tasks(deserializeOffset(start.json()), deserializeOffset(end.json())));
  }

  private InputPartition[] tasks(ChangeOffset start, ChangeOffset end) {
    long upTo = end.version();
    if (upTo <= start.version() && !start.isInSnapshot()) {
      return new InputPartition[0];
    }
    ChangeOffset oldest = start.isBeforeRows() ? end : start;
    long tableId = tableOf(oldest);
    advanceServiceSafePoint(oldest.version());
    Route route =
        start.isInSnapshot()
            ? new Route(List.of(), tableId)
            : history.follow(tableId, start.version(), upTo);
    if (upTo > openedAt) {
      history.find(route.tableId(), upTo).ifPresent(plan::requireReadable);
    }
    return start.isInSnapshot()
        ? plan.rows(tableId, keys(tableId, start.key(), end.key()), upTo)
        : plan.tasks(route, null);
  }

  /** Reports how far the stream is behind the timestamp at which its last trigger began. */
  @Override
  public Map<String, String> metrics(Optional<Offset> consumed) {
    if (consumed.isEmpty()) {
      return Map.of();
    }
    ChangeOffset offset = deserializeOffset(consumed.get().json());
    long version = offset.isBeforeRows() ? openedAt : Math.max(offset.version(), quietUpTo);
    long latest = Math.max(newest, version);
    Map<String, String> metrics = new LinkedHashMap<>();
    metrics.put("consumedVersion", Long.toString(version));
    metrics.put("latestVersion", Long.toString(latest));
    metrics.put(
        "millisBehindLatest",
        Long.toString(Timestamps.physicalMillis(latest) - Timestamps.physicalMillis(version)));
    metrics.put("readingExistingRows", Boolean.toString(offset.isInSnapshot()));
    return metrics;
  }

  /** Returns the description of the source in a query's progress. */
  @Override
  public String toString() {
    return "tikv " + plan.description();
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return plan.readers();
  }

  @Override
  public ChangeOffset deserializeOffset(String json) {
    return ChangeOffset.parse(json);
  }

  /**
   * Advances the service safe point to this offset, because Spark will not request earlier changes
   * again.
   */
  @Override
  public void commit(Offset end) {
    ClusterFailures.translated(
        () -> {
          advanceServiceSafePoint(deserializeOffset(end.json()).version());
          return null;
        });
  }

  /** Does nothing. The service safe point stays registered so that the stream can resume. */
  @Override
  public void stop() {}
}
