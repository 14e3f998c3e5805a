package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Copies an engine's files in the state that killing the process would leave. */
final class CrashImages {
  private CrashImages() {}

  /**
   * Copies the current files of a running engine. Background work and file deletion are paused
   * during the copy.
   */
  static void copy(Engine engine, Path from, Path to) throws IOException {
    RocksDB db = ((RocksEngine) engine).db();
    try {
      db.pauseBackgroundWork();
      db.disableFileDeletions();
      copy(from, to);
      db.enableFileDeletions();
      db.continueBackgroundWork();
    } catch (RocksDBException failure) {
      throw new AssertionError(failure);
    }
  }

  /** Copies the files of a closed engine. */
  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(each -> !each.endsWith("LOCK")).toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
