package io.arrowraft.server.columnar;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.random.RandomGenerator;

/** Chunk files in memory, for the simulator and for tests. */
public final class MemoryChunkFiles implements ChunkFiles {
  /** {@link #crash} deletes or truncates each file with a probability of 1 in this number. */
  private static final int FILES_PER_FAULT = 8;

  private final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();
  private volatile boolean failing;

  @Override
  public byte[] read(String name, int bytesMax) throws IOException {
    requireWorking();
    byte[] content = files.get(name);
    if (content == null) {
      throw new NoSuchFileException(name);
    }
    return Arrays.copyOf(content, Math.min(content.length, bytesMax));
  }

  @Override
  public void write(String name, byte[] content) throws IOException {
    requireWorking();
    files.put(name, content.clone());
  }

  @Override
  public void delete(String name) throws IOException {
    requireWorking();
    files.remove(name);
  }

  @Override
  public List<String> names() throws IOException {
    requireWorking();
    return List.copyOf(files.keySet());
  }

  /** Sets whether every call fails. */
  public void setFailing(boolean failing) {
    this.failing = failing;
  }

  /** Simulates a power loss, which deletes or truncates some files. */
  public void crash(RandomGenerator random) {
    for (String name : files.keySet()) {
      if (random.nextInt(FILES_PER_FAULT) == 0) {
        files.computeIfPresent(
            name,
            (same, content) ->
                random.nextBoolean()
                    ? null
                    : Arrays.copyOf(content, random.nextInt(content.length + 1)));
      }
    }
  }

  /** Returns an independent copy of the current files. */
  public MemoryChunkFiles copy() {
    MemoryChunkFiles copy = new MemoryChunkFiles();
    copy.files.putAll(files);
    return copy;
  }

  private void requireWorking() throws IOException {
    if (failing) {
      throw new IOException("simulated I/O error");
    }
  }
}
