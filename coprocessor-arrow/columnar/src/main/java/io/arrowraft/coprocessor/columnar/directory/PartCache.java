package io.arrowraft.coprocessor.columnar.directory;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A thread-safe, in-memory LRU cache of chunk parts. */
public final class PartCache {
  private record Held(Object content, long bytes) {}

  private final Map<Part, Held> held = new LinkedHashMap<>(16, 0.75f, true);
  private final long bytesMax;
  private long bytes;

  public PartCache(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public synchronized <T> Optional<T> get(Part part, Class<T> kind) {
    return Optional.ofNullable(held.get(part)).map(found -> kind.cast(found.content()));
  }

  public synchronized void put(Part part, Object content, long contentBytes) {
    remove(part);
    held.put(part, new Held(content, contentBytes));
    bytes += contentBytes;
    while (bytes > bytesMax) {
      remove(held.keySet().iterator().next());
    }
  }

  public synchronized void remove(Part part) {
    Held removed = held.remove(part);
    bytes -= removed == null ? 0 : removed.bytes();
  }

  public synchronized long bytes() {
    return bytes;
  }
}
