package io.arrowraft.storage.rocks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/**
 * Loads RocksDB's native library. The default loader extracts 15 MB to the temporary directory and
 * leaks the file if the process is killed. This class deletes the file right after loading it; the
 * memory mapping stays valid.
 */
final class NativeLibrary {
  private static boolean loaded;

  private NativeLibrary() {}

  /** Loads the library once per process. */
  static synchronized void load() {
    if (loaded) {
      return;
    }
    try {
      Path directory = Files.createTempDirectory("arrowraft-rocksdb");
      try {
        NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      } finally {
        empty(directory);
      }
      RocksDB.loadLibrary(); // marks it as loaded
      loaded = true;
    } catch (IOException failure) {
      throw new IllegalStateException(
          "Failed to extract the RocksDB native library to "
              + System.getProperty("java.io.tmpdir")
              + ": "
              + failure
              + ". Free up space there or choose another directory with -Djava.io.tmpdir.",
          failure);
    } catch (UnsatisfiedLinkError failure) {
      throw new IllegalStateException(
          "Failed to load the RocksDB native library from "
              + System.getProperty("java.io.tmpdir")
              + ": "
              + failure.getMessage()
              + ". If that file system is mounted with noexec, choose another directory with"
              + " ARROWRAFT_JAVA_OPTIONS=-Djava.io.tmpdir=DIR.",
          failure);
    }
  }

  private static void empty(Path directory) throws IOException {
    try (DirectoryStream<Path> unpacked = Files.newDirectoryStream(directory)) {
      for (Path file : unpacked) {
        Files.delete(file);
      }
    }
    Files.delete(directory);
  }
}
