package io.arrowraft.storage.rocks;

import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The block cache and write buffer budget shared by all RocksDB instances of a process. Close it
 * after the last instance. Write buffers are charged to the cache, so its capacity limits both.
 */
public final class RocksMemory implements AutoCloseable {
  private final Cache cache;
  private final WriteBufferManager writeBuffers;
  private final ReaderGate gate;

  /**
   * Creates the shared cache and write buffer manager.
   *
   * @param cacheBytes total for the blocks, indexes, filters and write buffers of all instances
   * @param writeBufferBytes the part of that total that write buffers may use before they are
   *     flushed
   */
  public RocksMemory(long cacheBytes, long writeBufferBytes) {
    if (cacheBytes <= 0 || writeBufferBytes <= 0 || writeBufferBytes > cacheBytes) {
      throw new IllegalArgumentException(
          "The write buffer limit ("
              + writeBufferBytes
              + " bytes) must be positive and must not exceed the block cache capacity ("
              + cacheBytes
              + " bytes)");
    }
    NativeLibrary.load();
    cache = new LRUCache(cacheBytes);
    writeBuffers = new WriteBufferManager(writeBufferBytes, cache);
    gate =
        new ReaderGate(
            "the shared RocksDB memory",
            () -> {
              writeBuffers.close();
              cache.close();
            });
  }

  /**
   * Registers a RocksDB instance as a user of the shared memory. Each call must be matched by
   * {@link #leave()}.
   */
  void enter() {
    gate.enter();
  }

  void leave() {
    gate.leave();
  }

  Cache cache() {
    return cache;
  }

  WriteBufferManager writeBuffers() {
    return writeBuffers;
  }

  /** Returns the current block cache usage in bytes. */
  long cacheUsage() {
    return cache.getUsage();
  }

  /** Releases the native objects once the last instance has closed. Idempotent. */
  @Override
  public void close() {
    gate.close();
  }
}
