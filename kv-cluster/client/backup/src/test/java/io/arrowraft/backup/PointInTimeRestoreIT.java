package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.log.LogFolder;
import io.arrowraft.backup.log.LogRound;
import io.arrowraft.backup.log.LogState;
import io.arrowraft.backup.log.LogTakenOverException;
import io.arrowraft.backup.log.LogWindow;
import io.arrowraft.backup.log.PointInTime;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.backup.task.RestoreRecord;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.TableName;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PointInTimeRestoreIT extends BackupRestoreFixture {
  private static final Duration HOLD = Duration.ofHours(1);

  @TempDir Path local;
  private BackupStorage storage;

  @BeforeAll
  static void startClusters(@TempDir Path data) {
    start(data, 1);
  }

  @BeforeEach
  void openStorage() {
    storage = StorageAddress.of(directory).open();
  }

  @AfterEach
  void releaseSafePoint() throws IOException {
    Optional<LogState> state = new LogFolder(storage).state();
    if (state.isPresent()) {
      String name = "backup-log-" + state.get().id();
      source.await(source.client().serviceSafePoint(name, source.now()).release());
    }
    storage.close();
  }

  @Test
  void restoresARandomHistoryAtRandomTimestamps() throws IOException {
    checkRandomHistory(1, 40, 5);
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4})
  void restoresLongerRandomHistories(long seed) throws IOException {
    checkRandomHistory(seed, 120, 15);
  }

  private void checkRandomHistory(long seed, int steps, int restores) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    LogBackup[] log = {open()};
    Timestamp first = log[0].advance();
    RandomHistory history = new RandomHistory(source, random.split(), () -> log[0].advance());
    List<Timestamp> times = new ArrayList<>();
    for (int step = 0; step < steps; step++) {
      history.step();
      times.add(source.now());
      switch (random.nextInt(12)) {
        case 0 -> Backup.run(source.client(), storage, SMALL_FILES, BackupListener.SILENT);
        case 1 -> log[0] = open();
        case 2, 3, 4 -> log[0].advance();
        default -> {}
      }
    }
    Timestamp last = log[0].advance();
    assertThat(new LogFolder(storage).requireState().gaps())
        .allMatch(gap -> gap.cause() == LogState.Cause.IMPORT);

    for (int i = 0; i < restores; i++) {
      if (i == restores / 2) {
        Duration keep = Duration.ofMillis((last.physicalMillis() - first.physicalMillis()) / 2);
        Timestamp keptFrom = BackupPruning.run(storage, keep, false).keptFrom();
        times.removeIf(keptFrom::isAfter);
      }
      Timestamp at = times.get(i == restores / 2 ? 0 : random.nextInt(times.size()));
      assertRestoredExactly(at);
    }
  }

  @Test
  void failsDuringAnImportAndRestoresItAfterwards() throws IOException {
    source.numbers("shop.other", 3);
    LogBackup log = open();
    Timestamp before = log.advance();
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    PairSource pairs = PairSource.of(List.of(new KeyValue(key("k1"), key("v"))).iterator());
    PairSource delayed =
        new PairSource() {
          @Override
          public CompletableFuture<Void> prepare() {
            started.complete(null);
            return proceed;
          }

          @Override
          public KeyValue next() {
            return pairs.next();
          }
        };
    var running =
        source
            .client()
            .imports()
            .versions(key("k"), key("l"), delayed, ImportOptions.defaults(), n -> {});
    source.await(started);
    Timestamp during = log.advance();
    proceed.complete(null);
    source.await(running);
    Timestamp after = log.advance();

    assertThatThrownBy(() -> restore(point(during), NEWEST))
        .hasMessageContaining("an import was writing to keys outside tables");
    restore(point(during), NEWEST.withTables(List.of(TableName.parse("shop.other"))));
    assertThat(target.rows("shop.other")).hasSize(3);
    target.clear();
    assertRestoredExactly(before);
    assertRestoredExactly(after);
  }

  @Test
  void recordsAGapForARangeDeletionAndForRawKeys() throws IOException {
    source.put(pairs("k", 20));
    LogBackup log = open();
    Timestamp before = log.advance();
    source.await(source.client().transactions().destroy(key("k"), key("k1010"), 100));
    Timestamp after = log.advance();
    log.advance();
    source.await(source.client().raw().put(key("brief"), key("v")));
    Timestamp withBriefRaw = source.now();
    source.await(source.client().raw().delete(key("brief")));
    log.advance();
    source.await(source.client().raw().put(key("raw"), key("v")));
    Timestamp withRaw = log.advance();

    RecordingBackupListener listener = new RecordingBackupListener();
    Restore.check(storage, point(withBriefRaw), NEWEST, listener);
    assertThat(listener.notes).anyMatch(note -> note.startsWith("No raw keys are restored"));
    assertThatThrownBy(() -> restore(point(before), NEWEST)).hasMessageContaining("range deletion");
    assertThatThrownBy(() -> restore(point(withRaw), NEWEST)).hasMessageContaining("raw keys");
    restore(new PointInTime(after, true, local, 1 << 20), NEWEST);
    assertThat(target.keys(target.now())).hasSize(10);
  }

  @Test
  void followsAnotherClientsImportThatOnlyReplacesAValueAndItsRangeDeletion() throws IOException {
    source.numbers("shop.other", 3);
    source.put(pairs("k", 20));
    Timestamp backdated = source.now();
    LogBackup log = open();
    log.advance();
    new OtherClient(source).importVersion("k1005", "imported", backdated);
    Timestamp during = log.advance();
    assertRestoredExactly(log.advance());

    assertThatThrownBy(() -> restore(point(during), NEWEST))
        .hasMessageContaining("another client's import");
    restore(point(during), NEWEST.withTables(List.of(TableName.parse("shop.other"))));
    target.clear();

    new OtherClient(source).deleteRange("k", "k1010");
    Timestamp deleted = log.advance();
    assertThatThrownBy(() -> restore(point(deleted), NEWEST))
        .hasMessageContaining("range deletion");
    assertRestoredExactly(log.advance());
  }

  @Test
  void backupCopiesWhatAnImportHasReplacedAndFailsDuringARangeDeletion() throws IOException {
    source.put(pairs("k", 20));
    Timestamp backdated = source.now();
    Backup.run(source.client(), storage, SMALL_FILES, BackupListener.SILENT);
    new OtherClient(source).importVersion("k1005", "imported", backdated);
    Backup.run(source.client(), storage, SMALL_FILES, BackupListener.SILENT);
    Restore.run(target.client(), storage, NEWEST, BackupListener.SILENT);
    assertThat(target.keys(target.now())).isEqualTo(source.keys(source.now()));

    BackupListener deleting =
        new BackupListener() {
          @Override
          public void begin(String phase, long steps) {
            new OtherClient(source).deleteRange("k", "k1010");
          }
        };
    assertThatThrownBy(() -> Backup.run(source.client(), storage, SMALL_FILES, deleting))
        .hasMessageContaining("range deletion has changed keys");
    Backup.run(source.client(), storage, SMALL_FILES, BackupListener.SILENT);
  }

  @Tag("nightly")
  @Test
  void noticesRawKeysWhileTheComparisonLags() throws IOException {
    // More keys than one step of the comparison reads.
    Iterator<KeyValue> many =
        IntStream.range(1_000_000, 1_140_000)
            .mapToObj(i -> new KeyValue(key("k" + i), key("v")))
            .iterator();
    try (BackupTestCluster large = BackupTestCluster.start(local.resolve("large"), 1)) {
      large.await(
          large
              .client()
              .imports()
              .versions(
                  key("k"), key("l"), PairSource.of(many), ImportOptions.defaults(), n -> {}));
      LogBackup log = LogBackup.open(large.client(), storage, HOLD, BackupListener.SILENT);
      log.advance();
      large.await(large.client().raw().put(key("raw"), key("v")));
      Timestamp withRaw = log.advance();

      assertThatThrownBy(
              () -> Restore.check(storage, point(withRaw), NEWEST, BackupListener.SILENT))
          .hasMessageContaining("raw keys");
    }
  }

  @Test
  void startsANewIntervalAfterGarbageCollectionHasPassedTheCheckpoint() throws IOException {
    TableHandle table = source.numbers("shop.numbers", 3);
    LogBackup log = open();
    Timestamp checkpoint = log.advance();
    source.await(table.autoCommit().delete(0L));
    Timestamp lost = source.now();
    assertThat(source.collect()).isEqualTo(checkpoint);
    String name = "backup-log-" + new LogFolder(storage).requireState().id();
    source.await(source.client().serviceSafePoint(name, checkpoint).release());
    source.collect();

    Timestamp resumed = log.advance();

    assertThat(LogWindow.read(storage).orElseThrow().intervals()).hasSize(2);
    assertThatThrownBy(() -> restore(point(lost), NEWEST)).hasMessageContaining("restorable time");
    assertRestoredExactly(resumed);
    restore(point(checkpoint), NEWEST);
    assertThat(target.rows("shop.numbers")).hasSize(3);
  }

  @Test
  void rejectsATimeAtWhichTimestampsWereAheadAndDoesNotPruneEarly() throws Exception {
    try (BackupTestCluster ahead = BackupTestCluster.start(local.resolve("ahead"), 1)) {
      LogBackup log = LogBackup.open(ahead.client(), storage, HOLD, BackupListener.SILENT);
      Instant before = Instant.ofEpochMilli(log.advance().physicalMillis() - 1);
      Backup.run(ahead.client(), storage, SMALL_FILES.withFull(true), BackupListener.SILENT);
      Timestamp skipTo = Timestamp.of(before.toEpochMilli() + 200_000, 0);
      String address = "http://" + ahead.cluster().pdAddress() + "/pd/api/v1/admin/reset-ts";
      HttpRequest skip =
          HttpRequest.newBuilder(URI.create(address))
              .POST(HttpRequest.BodyPublishers.ofString("{\"tso\":\"" + skipTo + "\"}"))
              .build();
      assertThat(HttpClient.newHttpClient().send(skip, BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
      log.advance();

      assertThat(BackupPruning.run(storage, Duration.ofMinutes(2), true).backups()).isEmpty();
      assertThat(PointInTime.timestampAt(storage, before).physicalMillis())
          .isEqualTo(before.toEpochMilli());
      assertThatThrownBy(() -> PointInTime.timestampAt(storage, before.plusSeconds(300)))
          .hasMessageContaining("run ahead of its clock");
    }
  }

  @Test
  void writesNoSegmentWhileIdleAndStopsWhenTakenOver() throws IOException {
    source.numbers("shop.numbers", 3);
    LogBackup log = open();
    log.advance();
    int files = storage.list("").size();

    source.await(log.report());
    Timestamp idle = log.advance();
    open();

    assertThat(storage.list("")).hasSize(files);
    assertThatThrownBy(log::advance).isInstanceOf(LogTakenOverException.class);
    assertRestoredExactly(idle);
  }

  @Test
  void reportsAMissingOrCorruptLogFileBeforeRestoringAnything() throws IOException {
    LogBackup log = open();
    log.advance();
    source.numbers("shop.numbers", 3);
    Timestamp at = log.advance();

    for (BackupStorage.StoredFile file : new LogFolder(storage).filesBefore(Long.MAX_VALUE)) {
      Path path = directory.resolve(file.name());
      byte[] intact = Files.readAllBytes(path);
      byte[] corrupt = intact.clone();
      // A single bit can change a compressed stream without changing its contents.
      for (int i = 0; i < Integer.BYTES; i++) {
        corrupt[corrupt.length / 2 + i] = (byte) ~corrupt[corrupt.length / 2 + i];
      }
      Files.write(path, corrupt);
      assertThatThrownBy(() -> restore(point(at), NEWEST)).hasMessageContaining("is corrupt");
      Files.delete(path);
      assertThatThrownBy(() -> restore(point(at), NEWEST)).hasMessageContaining("is missing");
      Files.write(path, intact);
    }

    assertThat(Restore.abort(target.client())).isEmpty();
    assertRestoredExactly(at);
  }

  @Test
  void resumesAnInterruptedRestore() throws IOException {
    LogBackup log = open();
    source.numbers("shop.numbers", 200);
    Timestamp at = log.advance();
    RestoreOptions small = NEWEST.withCheckpointBytes(2000);
    BackupListener interrupting =
        new BackupListener() {
          @Override
          public void reached(long steps) {
            if (steps > 100) {
              throw new IllegalStateException("interrupted");
            }
          }
        };
    assertThatThrownBy(() -> Restore.run(target.client(), storage, point(at), small, interrupting))
        .hasMessageContaining("interrupted");
    assertThat(target.await(RestoreRecord.find(target.client().snapshotAt(target.now()))))
        .isPresent();

    assertRestoredExactly(at);
  }

  @Tag("nightly")
  @Test
  void prunesOnlyWhatTheKeptPeriodDoesNotNeed() throws IOException {
    TableHandle table = source.numbers("shop.numbers", 300);
    LogBackup log = open();
    Timestamp early = log.advance();
    for (long id = 0; id <= LogRound.SEGMENTS_PER_CATALOG; id++) {
      source.await(table.autoCommit().delete(id));
      log.advance();
    }
    Backup.run(source.client(), storage, SMALL_FILES.withFull(true), BackupListener.SILENT);
    source.await(
        source.client().transactions().after(Timestamp.of(source.now().physicalMillis() + 1, 0)));
    Timestamp last = log.advance();

    BackupPruning planned = BackupPruning.run(storage, Duration.ZERO, true);
    assertThat(planned.backups()).containsExactly(1);
    assertThat(planned.logFiles()).isGreaterThan(LogRound.SEGMENTS_PER_CATALOG);
    assertRestoredExactly(early);
    assertThat(BackupPruning.run(storage, Duration.ZERO, false)).isEqualTo(planned);
    // Some S3 services keep the empty folders of a deleted backup.
    Files.createDirectories(directory.resolve("backup-000001/tables"));
    assertThat(Backup.list(storage)).extracting(BackupSummary::number).containsExactly(2);

    assertThatThrownBy(() -> restore(point(early), NEWEST)).hasMessageContaining("restorable time");
    assertRestoredExactly(last);
  }

  private LogBackup open() throws IOException {
    return LogBackup.open(source.client(), storage, HOLD, BackupListener.SILENT);
  }

  /** The buffer is so small that the log is sorted in several levels of files. */
  private PointInTime point(Timestamp at) {
    return new PointInTime(at, false, local, 1500);
  }

  private void restore(PointInTime point, RestoreOptions options) throws IOException {
    Restore.run(target.client(), storage, point, options, BackupListener.SILENT);
  }

  private void assertRestoredExactly(Timestamp at) throws IOException {
    // Users are restored only into a cluster that has never had any.
    target.await(target.client().tables().users().change(Map::clear));
    target
        .client()
        .transact(
            transaction -> {
              transaction.delete(MetaKeys.usersVersion());
              return null;
            });
    restore(point(at), NEWEST);
    assertThat(RandomHistory.contents(target, target.now()))
        .as("at %s", at)
        .isEqualTo(RandomHistory.contents(source, at));
    target.clear();
  }

  private static Bytes key(String text) {
    return Bytes.ofUtf8(text);
  }
}
