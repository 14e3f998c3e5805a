package io.arrowraft.storage.memory;

import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;

/**
 * In-memory {@link SortedFiles}. Finished files survive a crash. Files deleted since the last sync
 * may reappear after a crash, as on a disk whose directory was not synced.
 */
final class MemorySortedFiles implements SortedFiles {
  private final TreeMap<String, List<WriteBatch.Put>> finished;
  private final TreeMap<String, List<WriteBatch.Put>> deleted = new TreeMap<>();
  private final Runnable requireOpen;
  private long unfinishedBytes;

  /**
   * Creates the staging area.
   *
   * @param finished the initial files; this object takes ownership of the map
   * @param requireOpen throws if the engine is closed
   */
  MemorySortedFiles(TreeMap<String, List<WriteBatch.Put>> finished, Runnable requireOpen) {
    this.finished = finished;
    this.requireOpen = requireOpen;
  }

  @Override
  public Writer create(Name name) {
    requireOpen.run();
    return new MemoryWriter(name);
  }

  @Override
  public Copy createCopy(Name name) {
    requireOpen.run();
    return new MemoryCopy(name);
  }

  /** The format is each key and value preceded by its length, and then a CRC-32 of all that. */
  @Override
  public synchronized byte[] read(String name, long offset, int length) {
    List<WriteBatch.Put> pairs = finished.get(name);
    if (pairs == null) {
      throw new EngineException(EngineException.Kind.STAGING, "No staged file " + name, null);
    }
    long size = pairs.stream().mapToLong(pair -> pairBytes(pair) + 2 * Integer.BYTES).sum();
    ByteBuffer file = ByteBuffer.allocate((int) size + Integer.BYTES);
    for (WriteBatch.Put pair : pairs) {
      file.putInt(pair.key().length).put(pair.key()).putInt(pair.value().length).put(pair.value());
    }
    file.putInt(checksum(file.array(), (int) size));
    return Arrays.copyOfRange(
        file.array(), (int) offset, (int) Math.min(offset + length, file.capacity()));
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32 checksum = new CRC32();
    checksum.update(bytes, 0, length);
    return (int) checksum.getValue();
  }

  @Override
  public synchronized List<String> names() {
    return List.copyOf(finished.keySet());
  }

  @Override
  public synchronized boolean contains(String name) {
    return finished.containsKey(name);
  }

  @Override
  public synchronized long byteSize() {
    return unfinishedBytes
        + finished.values().stream()
            .flatMap(List::stream)
            .mapToLong(MemorySortedFiles::pairBytes)
            .sum();
  }

  @Override
  public synchronized void delete(String name) {
    List<WriteBatch.Put> pairs = finished.remove(name);
    if (pairs != null) {
      deleted.put(name, pairs);
    }
  }

  synchronized WriteBatch batchOf(Name file) {
    List<WriteBatch.Put> pairs = finished.get(file.name());
    if (pairs == null) {
      throw CorruptDataException.withoutLocation("Staged file not found: " + file.name(), null);
    }
    WriteBatch batch = new WriteBatch();
    pairs.forEach(pair -> batch.put(file.family(), pair.key(), pair.value()));
    return batch;
  }

  synchronized void onSync() {
    deleted.clear();
  }

  synchronized TreeMap<String, List<WriteBatch.Put>> finished() {
    return new TreeMap<>(finished);
  }

  synchronized TreeMap<String, List<WriteBatch.Put>> crash(RandomGenerator random) {
    TreeMap<String, List<WriteBatch.Put>> survivors = new TreeMap<>(finished);
    for (Map.Entry<String, List<WriteBatch.Put>> file : deleted.entrySet()) {
      if (random.nextBoolean()) {
        survivors.putIfAbsent(file.getKey(), file.getValue());
      }
    }
    return survivors;
  }

  private synchronized void finish(String name, List<WriteBatch.Put> pairs) {
    finished.put(name, List.copyOf(pairs));
  }

  private synchronized void addUnfinished(long bytes) {
    unfinishedBytes += bytes;
  }

  private static long pairBytes(WriteBatch.Put pair) {
    return pair.key().length + (long) pair.value().length;
  }

  private final class MemoryCopy implements Copy {
    private final Name name;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    private MemoryCopy(Name name) {
      this.name = name;
    }

    @Override
    public void append(byte[] bytes) {
      received.writeBytes(bytes);
    }

    @Override
    public void finish(long count) {
      requireOpen.run();
      ByteBuffer file = ByteBuffer.wrap(received.toByteArray());
      int end = file.capacity() - Integer.BYTES;
      if (end <= 0 || file.getInt(end) != checksum(file.array(), end)) {
        throw new IllegalArgumentException("checksum mismatch");
      }
      List<WriteBatch.Put> pairs = new ArrayList<>();
      while (file.position() < end) {
        pairs.add(new WriteBatch.Put(name.family(), next(file), next(file)));
      }
      if (pairs.size() != count) {
        throw new IllegalArgumentException("it has " + pairs.size() + " pairs instead of " + count);
      }
      MemorySortedFiles.this.finish(name.name(), pairs);
    }

    private static byte[] next(ByteBuffer file) {
      byte[] bytes = new byte[file.getInt()];
      file.get(bytes);
      return bytes;
    }

    @Override
    public void close() {}
  }

  private final class MemoryWriter implements Writer {
    private final Name name;
    private final List<WriteBatch.Put> pairs = new ArrayList<>();
    private long bytes;
    private boolean ended;

    private MemoryWriter(Name name) {
      this.name = name;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      if (!pairs.isEmpty() && Arrays.compareUnsigned(pairs.get(pairs.size() - 1).key(), key) >= 0) {
        throw new IllegalArgumentException("Keys of a sorted file must be in ascending order");
      }
      WriteBatch.Put pair = new WriteBatch.Put(name.family(), key, value);
      pairs.add(pair);
      bytes += pairBytes(pair);
      addUnfinished(pairBytes(pair));
    }

    @Override
    public long byteSize() {
      return bytes;
    }

    @Override
    public void finish() {
      requireOpen.run();
      if (pairs.isEmpty()) {
        throw new IllegalStateException("A sorted file must not be empty: " + name.name());
      }
      MemorySortedFiles.this.finish(name.name(), pairs);
      close();
    }

    @Override
    public void close() {
      if (!ended) {
        ended = true;
        addUnfinished(-bytes);
      }
    }
  }
}
