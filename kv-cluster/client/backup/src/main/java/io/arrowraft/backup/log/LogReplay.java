package io.arrowraft.backup.log;

import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.directory.SavedCatalog;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.format.PartRanges;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.RowFormat;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Condenses the log between a backup and a later timestamp into the incremental backup that could
 * have been taken at that timestamp. That backup is written to temporary storage, and restored like
 * any other. Every log file that is needed is read to its end, and so verified, in the process.
 */
public final class LogReplay {
  private interface Sink {
    void accept(LogVersion version) throws IOException;
  }

  private final BackupStorage storage;
  private final PointInTime point;
  private final long at;
  private final LogState state;
  private final Manifest base;
  private final List<LogSegment> segments;

  public LogReplay(BackupDirectory directory, BackupStorage storage, PointInTime point)
      throws IOException {
    LogFolder folder = new LogFolder(storage);
    this.storage = storage;
    this.point = point;
    this.at = point.at().value();
    this.state = folder.requireState();
    TreeMap<Long, Integer> backups = LogWindow.backups(directory);
    Map.Entry<Long, Integer> newest = backups.floorEntry(at);
    LogState.Span span =
        state.spans().stream()
            .filter(each -> newest != null && each.contains(at) && each.contains(newest.getKey()))
            .findFirst()
            .orElseThrow(
                () ->
                    new BackupException(
                        "%s cannot be restored to %s. Select a restorable time: %s."
                            .formatted(
                                storage.describe(""),
                                Timestamps.describe(at),
                                SavedCatalog.abbreviate(
                                    LogWindow.of(state, backups).intervals()))));
    this.base = directory.manifest(newest.getValue());
    this.segments = folder.segments(span, base.timestamp(), at);
  }

  Manifest base() {
    return base;
  }

  /** Returns the manifest, still without parts, of the tables or of the whole cluster. */
  public Manifest manifest(List<TableName> tables) throws IOException {
    TreeMap<Bytes, KeyValue> keys = new TreeMap<>();
    for (LogSegment segment : segments) {
      if (segment.wholeCatalog()) {
        keys.clear();
      }
      read(
          segment.catalogFiles(),
          version -> true,
          version -> {},
          version ->
              keys.compute(
                  version.key(),
                  (key, old) ->
                      version.value().map(value -> new KeyValue(key, value)).orElse(null)));
    }
    for (TableName table : tables) {
      if (!keys.containsKey(MetaKeys.table(table))) {
        throw new BackupException(
            "Table %s did not exist at %s. Use the name that the table had at that time, or another time."
                .formatted(table, Timestamps.describe(at)));
      }
    }
    SavedCatalog.Source source =
        new SavedCatalog.Source() {
          @Override
          public Iterator<KeyValue> scanPrefix(Bytes prefix) {
            return keys.subMap(prefix, MetaKeys.endOf(prefix)).values().iterator();
          }

          @Override
          public Optional<Bytes> get(Bytes key) {
            return Optional.ofNullable(keys.get(key)).map(KeyValue::value);
          }
        };
    return new Manifest(
        Manifest.VERSION,
        base.number() + 1,
        base.cluster(),
        at,
        base.timestamp(),
        tables.stream().map(TableName::toString).toList(),
        RowFormat.PAIRS,
        SavedCatalog.read(source, tables),
        List.of());
  }

  /** Fails if the log is incomplete for one of the parts, unless that is allowed. */
  public boolean checkComplete(List<PartId> parts, BackupListener listener) {
    List<String> problems = new ArrayList<>();
    state.gaps().stream()
        .filter(gap -> gap.contains(at) && parts.contains(gap.part()))
        .forEach(gap -> problems.add(gap.describe()));
    if (parts.contains(PartId.RAW) && base.part(PartId.RAW).orElseThrow().keys().count() > 0) {
      problems.add("raw keys can be restored only as they were in backup " + base.number());
    }
    if (!problems.isEmpty() && !point.allowIncomplete()) {
      throw new BackupException(
          "The log is incomplete at %s:%n  %s%nSelect another time, select other tables with --table, or restore what the log has with --allow-incomplete."
              .formatted(Timestamps.describe(at), String.join("\n  ", problems)));
    }
    if (problems.isEmpty() && parts.contains(PartId.RAW)) {
      listener.note(
          "No raw keys are restored, because they are not logged. The cluster had none at the"
              + " checkpoints before and after this time, but may have had some in between.");
    }
    problems.forEach(problem -> listener.note("The log is incomplete: " + problem));
    return problems.isEmpty();
  }

  /**
   * Sorts the changes of the manifest's parts into {@code merge}.
   *
   * @return the parts, still without files
   */
  public Map<PartId, BackupPart> collect(Manifest manifest, LogMerge merge, BackupListener listener)
      throws IOException {
    // A part starts at its newest whole copy in the log, or else at the base.
    Map<PartId, Long> copiedIn = new TreeMap<>(PartRanges.ORDER);
    List<LogSegment> recent =
        segments.stream().filter(each -> each.to() > base.timestamp()).toList();
    recent.forEach(each -> each.wholeParts().forEach(part -> copiedIn.put(part, each.to())));
    Map<PartId, KeyDigest> digests = new TreeMap<>(PartRanges.ORDER);
    for (PartId part : manifest.plan()) {
      digests.put(
          part,
          copiedIn.containsKey(part)
              ? KeyDigest.EMPTY
              : base.part(part).orElseThrow(() -> unknown(manifest, part)).keys());
    }
    PartRanges ranges = rangesOf(manifest);
    listener.begin("reading the log", recent.size());
    long done = 0;
    for (LogSegment segment : recent) {
      read(
          segment.dataFiles(),
          version ->
              ranges
                  .find(version.key())
                  .filter(
                      part ->
                          copiedIn.containsKey(part)
                              ? segment.to() >= copiedIn.get(part)
                              : version.commit() > base.timestamp())
                  .isPresent(),
          version ->
              digests.compute(
                  ranges.find(version.key()).orElseThrow(),
                  (part, keys) -> keys.plus(version.key(), version.growth())),
          merge::add);
      listener.reached(++done);
    }
    Map<PartId, BackupPart> parts = new TreeMap<>(PartRanges.ORDER);
    digests.forEach(
        (id, keys) -> parts.put(id, new BackupPart(id, copiedIn.containsKey(id), keys, List.of())));
    return parts;
  }

  public static PartRanges rangesOf(Manifest manifest) {
    return new PartRanges(
        manifest.plan().stream().filter(part -> !part.equals(PartId.RAW)).toList(),
        manifest.catalog().lastTableId());
  }

  private BackupException unknown(Manifest manifest, PartId part) {
    return new BackupException(
        "Neither backup %d nor the log contains %s, so they do not belong together. Restore a backup without --at."
            .formatted(base.number(), manifest.folderOf(part)));
  }

  /**
   * Reads the selected versions up to the restored timestamp from the files of one segment.
   *
   * @param each receives all of them
   * @param newer receives those that replace what it has received for their key
   */
  private void read(List<String> files, Predicate<LogVersion> selected, Sink each, Sink newer)
      throws IOException {
    LogVersion last = null;
    for (String name : files) {
      try (LogFile file = new LogFile(storage, name)) {
        while (file.hasNext()) {
          LogVersion version = file.next();
          if (version.commit() <= at && selected.test(version)) {
            each.accept(version);
            if (last == null || version.supersedes(last)) {
              newer.accept(version);
              last = version;
            }
          }
        }
      }
    }
  }
}
