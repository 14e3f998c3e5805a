package io.arrowraft.server.columnar;

import java.io.IOException;
import java.util.List;

/**
 * A flat directory for column chunks, separate from the engines that hold a store's rows and Raft
 * logs. It guarantees nothing: any file may be missing, incomplete or corrupt, and any call may
 * fail. Failures are checked exceptions so that they cannot reach the node's fault handler.
 * Thread-safe.
 */
public interface ChunkFiles {
  /**
   * Returns the content of a file, or its first {@code bytesMax} bytes if it is longer.
   *
   * @throws IOException if the file does not exist or cannot be read
   */
  byte[] read(String name, int bytesMax) throws IOException;

  /** Creates or replaces a file without syncing it. */
  void write(String name, byte[] content) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Returns the names of all files, in order. */
  List<String> names() throws IOException;
}
