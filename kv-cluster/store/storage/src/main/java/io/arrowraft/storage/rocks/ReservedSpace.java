package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A placeholder file that reserves disk space. An engine writes during recovery and so cannot open
 * on a full disk. Deleting the file lets the node start, so that data can be moved or deleted.
 */
final class ReservedSpace {
  private static final Logger LOG = LoggerFactory.getLogger(ReservedSpace.class);

  static final String FILE = "ARROWRAFT.reserve";
  private static final int PIECE_BYTES = 1 << 20;

  private final Path root;

  ReservedSpace(Path root) {
    this.root = root;
  }

  /**
   * Releases the reserved space if the disk is nearly full, or reserves it if ample space is free.
   *
   * @param bytes the size to reserve; 0 releases any existing reservation
   */
  void adjust(long bytes) {
    Path file = root.resolve(FILE);
    try {
      long held = Files.exists(file) ? Files.size(file) : 0;
      long usable = Files.getFileStore(root).getUsableSpace();
      if (held > 0 && (bytes == 0 || usable < held)) {
        Files.delete(file);
        LOG.atWarn()
            .addKeyValue("directory", root)
            .addKeyValue("bytes", held)
            .addKeyValue("usable", usable)
            .log("Released the reserved disk space");
      } else if (held < bytes && usable > 4 * bytes) {
        fill(file, bytes);
      }
    } catch (IOException e) {
      throw new EngineException(
          EngineException.Kind.IO, "Failed to reserve disk space in " + root + ": " + e, e);
    }
  }

  /**
   * Creates the placeholder file. Writes every byte, because a sparse file would not allocate disk
   * blocks.
   */
  private static void fill(Path file, long bytes) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
      for (long left = bytes; left > 0; ) {
        piece.clear().limit((int) Math.min(PIECE_BYTES, left));
        left -= channel.write(piece);
      }
    }
  }
}
