package io.arrowraft.storage.engine;

/**
 * Memory used by an engine, in bytes: off-heap for the RocksDB engine, on-heap for the in-memory
 * engine.
 *
 * @param blockCacheBytes size of the block cache, which is shared, so all engines of a process
 *     report the same value
 * @param writeBufferBytes data not yet flushed to SST files
 * @param tableReaderBytes indexes and filters outside the block cache
 */
public record MemoryUsage(long blockCacheBytes, long writeBufferBytes, long tableReaderBytes) {
  public long totalBytes() {
    return blockCacheBytes + writeBufferBytes + tableReaderBytes;
  }
}
