package io.arrowraft.backup.log;

import io.arrowraft.backup.format.ClusterReader;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.PartRanges;
import io.arrowraft.backup.format.Rewrites;
import io.arrowraft.backup.log.LogState.Cause;
import io.arrowraft.backup.log.LogState.Gap;
import io.arrowraft.backup.log.LogState.Span;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportMarker;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.table.TableSchema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the changes between the checkpoint and a new timestamp as one segment, and computes the
 * next state. Blocks the calling thread.
 *
 * <p>A part is logged only while readers can see it, and is copied in full when it becomes visible.
 * That covers everything that fills a hidden range (staging tables, restores and index backfills),
 * whichever timestamps it uses, and makes the deletion of dropped ranges irrelevant. A visible part
 * is copied again when an import into it has ended, and after {@link Rewrites}.
 */
public final class LogRound {
  /** Limits the number of segments that a restore reads for the catalog alone. */
  public static final int SEGMENTS_PER_CATALOG = 60;

  private static final long FILE_BYTES = 64 << 20;

  /** The binlog is not restored, and can be larger than all tables. */
  private static final List<KeyRange> CATALOG =
      List.of(
          new KeyRange(MetaKeys.all(), MetaKeys.binlog()),
          new KeyRange(MetaKeys.endOf(MetaKeys.binlog()), MetaKeys.endOf(MetaKeys.all())));

  /** Runs after each file, so that a long round keeps its service safe point. */
  public interface Progress {
    void fileWritten() throws IOException;
  }

  private final AsyncClient client;
  private final LogFolder folder;
  private final LogState before;
  private final Span span;
  private final Timestamp from;
  private final Timestamp to;
  private final Progress progress;

  /** The digests of all parts that are visible at any time in the interval. */
  private final TreeMap<PartId, KeyDigest> digests = new TreeMap<>(PartRanges.ORDER);

  private final Set<PartId> whole = new TreeSet<>(PartRanges.ORDER);
  private final List<Gap> gaps;
  private LogAudit audit;

  /** The parts of the tables whose records changed: all versions, and the newest versions. */
  private final Set<PartId> ofChangedTables = new TreeSet<>(PartRanges.ORDER);

  private final Set<PartId> ofNewestTables = new TreeSet<>(PartRanges.ORDER);
  private final List<KeyRange> endedImports = new ArrayList<>();
  private Bytes lastTableKey = Bytes.EMPTY;

  public LogRound(
      AsyncClient client, LogFolder folder, LogState before, Timestamp to, Progress progress) {
    this.client = client;
    this.folder = folder;
    this.before = before;
    this.span = before.current().orElseThrow();
    this.from = new Timestamp(span.end());
    this.to = to;
    this.progress = progress;
    this.gaps = new ArrayList<>(before.gaps());
    this.audit = before.audit();
    before.parts().forEach(part -> digests.put(part.id(), part.keys()));
  }

  public LogState run() throws IOException {
    boolean wholeCatalog = span.lastSegment() == 0 || before.sinceCatalog() >= SEGMENTS_PER_CATALOG;
    List<String> catalogFiles = new ArrayList<>();
    if (wholeCatalog) {
      List<ChangeRange> states = CATALOG.stream().map(this::state).toList();
      write("catalog", catalogFiles, new LogScan(client, states, any -> true));
    }
    List<ChangeRange> changes = CATALOG.stream().map(this::changes).toList();
    write("catalog", catalogFiles, new LogScan(client, changes, this::inspect));

    long lastTableId =
        client.awaitRead(MetaCounter.last(client.snapshotAt(to), MetaKeys.tableIds()));
    Set<PartId> logged = new TreeSet<>(digests.navigableKeySet());
    ofChangedTables.stream().filter(logged::add).forEach(whole::add);
    PartRanges ranges = new PartRanges(logged, lastTableId);
    followImports(ranges);
    whole.addAll(Rewrites.since(client, from).among(logged, lastTableId));
    audit(lastTableId);
    followRawKeys();
    List<String> dataFiles = writeData(ranges, lastTableId);
    // One that began during this round may have changed what it read. The next round copies it.
    Rewrites.since(client, from).among(logged, lastTableId).forEach(this::addRewriteGap);
    ofChangedTables.stream().filter(id -> !ofNewestTables.contains(id)).forEach(digests::remove);

    if (!wholeCatalog && catalogFiles.isEmpty() && dataFiles.isEmpty() && whole.isEmpty()) {
      return next(span.lastSegment(), before.sinceCatalog());
    }
    folder.write(
        new LogSegment(
            from.value(),
            to.value(),
            span.lastSegment(),
            wholeCatalog,
            List.copyOf(whole),
            catalogFiles,
            dataFiles));
    return next(to.value(), wholeCatalog ? 0 : before.sinceCatalog() + 1);
  }

  private ChangeRange state(KeyRange range) {
    return ChangeRange.state(range.start(), range.end(), from);
  }

  private ChangeRange changes(KeyRange range) {
    return ChangeRange.of(range.start(), range.end(), from, to).withPreviousValues();
  }

  /** Notes what a change of the catalog means for the parts, and returns whether to log it. */
  private boolean inspect(CommittedChange change) {
    Bytes key = change.key();
    if (key.startsWith(MetaKeys.tables())) {
      ofChangedTables.addAll(partsOf(key, change.previous()));
      ofChangedTables.addAll(partsOf(key, change.value()));
      if (!key.equals(lastTableKey)) {
        ofNewestTables.addAll(partsOf(key, change.value()));
      }
      lastTableKey = key;
    } else if (key.startsWith(ImportMarker.PREFIX) && change.value().isEmpty()) {
      endedImports.add(
          ImportMarker.decode(new KeyValue(key, change.previous().orElseThrow())).range());
    }
    // The progress reports of backups and replications would otherwise leave no interval idle.
    return !key.startsWith(MetaKeys.backupJobs()) && !key.startsWith(MetaKeys.replications());
  }

  private static List<PartId> partsOf(Bytes key, Optional<Bytes> record) {
    if (record.isEmpty() || MetaKeys.tableOf(key).isTemporary()) {
      return List.of();
    }
    TableSchema table = SchemaRecords.decode(MetaKeys.tableOf(key), record.get());
    return Stream.concat(
            table.indexes().stream()
                .filter(index -> index.state().reads())
                .map(index -> new PartId(PartId.Kind.INDEX, table.tableId(), index.id())),
            Stream.of(new PartId(PartId.Kind.ROWS, table.tableId(), 0)))
        .toList();
  }

  /** Opens a gap for each part with a running import, and copies a part when it has none left. */
  private void followImports(PartRanges ranges) {
    Map<PartId, Long> running = new TreeMap<>(PartRanges.ORDER);
    Iterator<KeyValue> markers =
        new ClusterReader(client, () -> {}).scanPrefix(ImportMarker.PREFIX, to);
    while (markers.hasNext()) {
      KeyValue stored = markers.next();
      ImportMarker marker = ImportMarker.decode(stored);
      ranges
          .overlapping(marker.range())
          .forEach(part -> running.merge(part, marker.begun().value(), Math::min));
      if (marker.expiresAtMillis() < to.physicalMillis()) {
        // The next round sees the deletion.
        client.await(marker.deleteIfUnchanged(client.transactions()));
      }
    }
    endedImports.stream()
        .flatMap(range -> ranges.overlapping(range).stream())
        .filter(part -> !running.containsKey(part))
        .forEach(whole::add);
    gaps.replaceAll(
        gap ->
            gap.isOpen(Cause.IMPORT) && running.remove(gap.part()) == null
                ? gap.closedAt(from.value())
                : gap);
    // A part also has a gap for an import that has ended while another one is still running.
    running.forEach(
        (part, begun) ->
            gaps.add(
                new Gap(
                    part,
                    Cause.IMPORT,
                    endedImports.isEmpty() ? begun : Math.min(begun, from.value()),
                    Gap.OPEN)));
  }

  private void audit(long lastTableId) {
    TreeMap<PartId, KeyDigest> expected = new TreeMap<>(digests);
    whole.forEach(expected::remove);
    gaps.stream()
        .filter(gap -> gap.isOpen(Cause.IMPORT))
        .forEach(gap -> expected.remove(gap.part()));
    long verified = audit.verifiedUpTo();
    audit =
        audit.step(
            client,
            from,
            expected,
            lastTableId,
            part -> {
              whole.add(part);
              gaps.add(new Gap(part, Cause.REWRITE, verified, from.value()));
            });
  }

  private void addRewriteGap(PartId part) {
    long after = from.value();
    for (Gap gap : List.copyOf(gaps)) {
      if (gap.part().equals(part) && gap.cause() == Cause.REWRITE && gap.upTo() == from.value()) {
        after = Math.min(after, gap.after());
        gaps.remove(gap);
      }
    }
    gaps.add(new Gap(part, Cause.REWRITE, after, to.value()));
  }

  private void followRawKeys() {
    if (client.awaitRead(client.raw().scan(Bytes.EMPTY, Bytes.EMPTY, 1)).pairs().isEmpty()) {
      gaps.replaceAll(gap -> gap.isOpen(Cause.RAW_KEYS) ? gap.closedAt(to.value()) : gap);
    } else if (gaps.stream().noneMatch(gap -> gap.isOpen(Cause.RAW_KEYS))) {
      gaps.add(new Gap(PartId.RAW, Cause.RAW_KEYS, from.value(), Gap.OPEN));
    }
  }

  private List<String> writeData(PartRanges ranges, long lastTableId) throws IOException {
    NavigableSet<Bytes> regions =
        new TreeSet<>(
            client.awaitRead(client.transactions().regionStarts(Bytes.EMPTY, Bytes.EMPTY)));
    whole.forEach(part -> digests.put(part, KeyDigest.EMPTY));
    PartRanges copied = new PartRanges(whole, lastTableId);
    List<String> files = new ArrayList<>();
    List<ChangeRange> states = copied.byRegion(regions).stream().map(this::state).toList();
    write("data", files, new LogScan(client, states, change -> count(copied, change)));
    List<ChangeRange> changes =
        ranges.byConsecutiveRegions(regions).stream().map(this::changes).toList();
    write("data", files, new LogScan(client, changes, change -> count(ranges, change)));
    return files;
  }

  /** Adds a change to the digests of its part. Returns false if it belongs to none of the parts. */
  private boolean count(PartRanges parts, CommittedChange change) {
    Optional<PartId> part = parts.find(change.key());
    if (part.isPresent()) {
      LogVersion version = LogVersion.of(change);
      digests.compute(part.get(), (id, keys) -> keys.plus(version.key(), version.growth()));
      if (part.get().equals(audit.part())) {
        audit = audit.after(version);
      }
    }
    return part.isPresent();
  }

  private void write(String kind, List<String> files, Iterator<LogVersion> versions)
      throws IOException {
    while (versions.hasNext()) {
      String name = LogFolder.fileName(to.value(), kind, files.size());
      LogFile.write(folder.storage(), name, versions, FILE_BYTES);
      files.add(name);
      if (versions.hasNext()) {
        progress.fileWritten();
      }
    }
  }

  private LogState next(long lastSegment, int sinceCatalog) {
    List<Span> spans = new ArrayList<>(before.spans());
    spans.set(spans.size() - 1, new Span(span.start(), to.value(), lastSegment));
    return new LogState(
        before.version(),
        before.cluster(),
        before.id(),
        before.owner(),
        spans,
        gaps.stream().filter(gap -> gap.after() < gap.upTo()).toList(),
        digests.entrySet().stream()
            .map(part -> new LogState.Part(part.getKey(), part.getValue()))
            .toList(),
        audit,
        sinceCatalog,
        before
            .clock()
            .with(client.awaitRead(new ClusterTime(client.transactions()).clock()).leads()));
  }
}
