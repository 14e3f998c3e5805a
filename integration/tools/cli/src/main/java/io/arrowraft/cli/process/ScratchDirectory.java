package io.arrowraft.cli.process;

import io.arrowraft.runtime.files.LocalFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory for a server's temporary files, inside its data directory. Spark's spill files and
 * the JVM's crash files contain user data, which must not leave an encrypted volume.
 */
final class ScratchDirectory {
  private static final String NAME = "ARROWRAFT.scratch";
  private static final String PROPERTY = "java.io.tmpdir";

  /** Holds the lock until the process exits. An unreachable channel would be closed. */
  @SuppressWarnings("UnusedVariable")
  private static FileChannel held;

  private ScratchDirectory() {}

  /** Creates the directory, and returns the options that confine a JVM's files to {@code data}. */
  static List<String> prepare(Path data) throws IOException {
    Path root = LocalFiles.requireLocal(data).toAbsolutePath();
    LocalFiles.createPrivateDirectories(root.resolve(NAME));
    return List.of(
        "-D" + PROPERTY + "=" + root.resolve(NAME),
        "-XX:ErrorFile=" + root.resolve("hs_err_pid%p.log"),
        "-XX:ReplayDataFile=" + root.resolve("replay_pid%p.log"),
        "-XX:HeapDumpPath=" + root,
        "-XX:-CreateCoredumpOnCrash",
        "-XX:+PerfDisableSharedMem");
  }

  /**
   * Deletes the files that a killed server has left, if this JVM uses the directory and no other
   * server does. Must be called before any temporary file is created.
   */
  static void clear(Path data) throws IOException {
    Path directory = data.toAbsolutePath().resolve(NAME);
    if (!directory.toString().equals(System.getProperty(PROPERTY))) {
      return;
    }
    Path lock = directory.resolve("lock");
    FileChannel channel =
        FileChannel.open(
            lock, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    held = channel;
    // Byte 0 serializes this method among processes. Every running server has a shared lock on
    // byte 1, because several SQL servers may have the same directory.
    FileLock starting = channel.lock(0, 1, false);
    try (starting) {
      try (FileLock alone = channel.tryLock(1, 1, false);
          Stream<Path> files = alone == null ? Stream.empty() : Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          if (!file.equals(directory) && !file.equals(lock)) {
            Files.delete(file);
          }
        }
      }
      channel.lock(1, 1, true);
    }
  }
}
