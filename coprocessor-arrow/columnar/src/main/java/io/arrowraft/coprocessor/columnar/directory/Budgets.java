package io.arrowraft.coprocessor.columnar.directory;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;

/** The rules by which the directories of a store keep within its memory and its disk. */
public final class Budgets {
  private record Held(ChunkDirectory directory, Chunk chunk) {}

  private Budgets() {}

  /** Turns the largest deltas into marks, and if that is not enough drops their chunks. */
  public static void limitDeltas(List<ChunkDirectory> directories, long bytesMax) {
    long excess = sum(directories, chunk -> chunk.delta().bytes()) - bytesMax;
    if (excess <= 0) {
      return;
    }
    List<Held> largestFirst = sorted(directories, chunk -> -chunk.delta().bytes());
    for (Held held : largestFirst) {
      if (excess > 0 && held.chunk().delta().valueBytes() > 0) {
        excess -= held.chunk().delta().valueBytes();
        held.chunk().squeeze();
      }
    }
    for (Held held : largestFirst) {
      if (excess > 0) {
        excess -= held.chunk().delta().bytes();
        held.directory().drop(held.chunk());
      }
    }
  }

  /**
   * Drops chunks, the longest unread first, until there is room on the disk. Those in use stay: a
   * table that is larger than the budget would otherwise be built anew by every scan.
   *
   * @param inUseSince a chunk that was used at this time or later stays
   * @return whether there is room
   */
  public static boolean makeRoom(List<ChunkDirectory> directories, long bytesMax, long inUseSince) {
    long room = bytesMax - sum(directories, Chunk::storedBytes);
    if (room > 0) {
      return true;
    }
    for (Held held : sorted(directories, chunk -> chunk.usedAt() - inUseSince)) {
      if (room <= 0 && held.chunk().usedAt() - inUseSince < 0) {
        room += held.chunk().storedBytes();
        held.directory().drop(held.chunk());
      }
    }
    return room > 0;
  }

  /** A measure of all chunks together. */
  public static long sum(List<ChunkDirectory> directories, ToLongFunction<Chunk> measure) {
    return directories.stream()
        .flatMap(directory -> directory.chunks().stream())
        .mapToLong(measure)
        .sum();
  }

  private static List<Held> sorted(List<ChunkDirectory> directories, ToLongFunction<Chunk> rank) {
    return directories.stream()
        .flatMap(directory -> directory.chunks().stream().map(chunk -> new Held(directory, chunk)))
        .sorted(Comparator.comparingLong(held -> rank.applyAsLong(held.chunk())))
        .toList();
  }
}
