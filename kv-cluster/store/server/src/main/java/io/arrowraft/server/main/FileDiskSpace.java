package io.arrowraft.server.main;

import io.arrowraft.server.store.DiskSpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the space on the file system that contains a directory. */
record FileDiskSpace(Path directory) implements DiskSpace {
  @Override
  public Usage measure() {
    try {
      FileStore disk = Files.getFileStore(directory);
      return new Usage(disk.getTotalSpace(), disk.getUsableSpace());
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot measure the disk space of " + directory, failure);
    }
  }
}
