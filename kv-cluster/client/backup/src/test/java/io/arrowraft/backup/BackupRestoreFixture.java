package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.backup.directory.BackupSummary;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupOptions;
import io.arrowraft.backup.job.RestoreOptions;
import io.arrowraft.backup.restore.Restore;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.table.IndexSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A fixture with a one-store source cluster to back up and a target cluster to restore into. Both
 * are empty before each test.
 */
abstract class BackupRestoreFixture {
  static final BackupOptions SMALL_FILES = BackupOptions.defaults().withFileBytes(4096);
  static final RestoreOptions NEWEST = RestoreOptions.defaults();

  static BackupTestCluster source;
  static BackupTestCluster target;

  @TempDir Path directory;

  static void start(Path data, int targetStores) {
    source = BackupTestCluster.start(data.resolve("source"), 1);
    target = BackupTestCluster.start(data.resolve("target"), targetStores);
  }

  @AfterEach
  void clear() {
    source.clear();
    target.clear();
  }

  @AfterAll
  static void stop() {
    source.close();
    target.close();
  }

  BackupStorage storage() {
    return StorageAddress.of(directory).open();
  }

  BackupSummary backup() {
    return backup(SMALL_FILES, BackupListener.SILENT);
  }

  BackupSummary backup(BackupOptions options, BackupListener listener) {
    try {
      return Backup.run(source.client(), directory, options, listener);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  BackupSummary restore() {
    return restore(NEWEST, BackupListener.SILENT);
  }

  BackupSummary restore(RestoreOptions options, BackupListener listener) {
    try {
      return Restore.run(target.client(), directory, options, listener);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the data files in a backup's folder. */
  List<Path> files(String folder) throws IOException {
    try (Stream<Path> all = Files.walk(directory.resolve(folder))) {
      return all.filter(file -> file.toString().endsWith(".kv.gz")).sorted().toList();
    }
  }

  static Map<Bytes, Bytes> pairs(String prefix, int count) {
    Map<Bytes, Bytes> pairs = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      // Values range from empty to too long to be stored inline.
      pairs.put(Bytes.ofUtf8(prefix + (1000 + i)), Bytes.ofUtf8("value".repeat(i)));
    }
    return pairs;
  }

  static void assertRestoredAsOf(Timestamp at) {
    assertThat(target.tables()).isEqualTo(source.tables());
    for (String table : source.tables()) {
      assertThat(target.rows(table)).as(table).isEqualTo(source.rows(table, at));
      for (IndexSchema index : source.open(table).schema().indexes()) {
        assertThat(target.rowsBy(table, index.name(), target.now()))
            .as(index.name())
            .isEqualTo(source.rowsBy(table, index.name(), at));
      }
    }
    assertThat(target.keys(target.now())).isEqualTo(source.keys(at));
    assertThat(target.raw()).isEqualTo(source.raw());
  }
}
