package io.arrowraft.server.store;

/** Measures the capacity and free space of the disk that holds a store's data. */
public interface DiskSpace {
  /**
   * A disk space measurement.
   *
   * @param capacityBytes total size of the disk
   * @param availableBytes free space that the store can use
   */
  record Usage(long capacityBytes, long availableBytes) {}

  /**
   * Measures the disk. May block.
   *
   * @throws java.io.UncheckedIOException if the disk cannot be queried
   */
  Usage measure();
}
