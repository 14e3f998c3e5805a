package io.arrowraft.storage.engine;

/**
 * The flush and compaction backlog of an engine. Each value is the maximum over its column
 * families.
 *
 * @param level0Files number of level-0 SST files awaiting compaction
 * @param fullBuffers number of full memtables awaiting a flush
 * @param pendingCompactionBytes estimated bytes that compaction still has to rewrite
 * @param writesStopped whether the engine itself is stalling writes
 */
public record EnginePressure(
    int level0Files, int fullBuffers, long pendingCompactionBytes, boolean writesStopped) {
  public static final EnginePressure NONE = new EnginePressure(0, 0, 0, false);

  public EnginePressure {
    if (level0Files < 0 || fullBuffers < 0 || pendingCompactionBytes < 0) {
      throw new IllegalArgumentException(
          "Engine pressure values must not be negative: "
              + level0Files
              + ", "
              + fullBuffers
              + ", "
              + pendingCompactionBytes);
    }
  }
}
