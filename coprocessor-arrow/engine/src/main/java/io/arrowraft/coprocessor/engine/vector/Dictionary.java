package io.arrowraft.coprocessor.engine.vector;

/**
 * The strings to which the codes of a {@link BytesVector} refer. A code is a row of {@link
 * #entries}, and the code of a NULL refers to a NULL entry.
 *
 * <p>Entries may be added between two batches, but a code never changes its meaning. Whatever is
 * computed from an entry can therefore be cached for as long as the vectors have the same instance;
 * see {@link CodeMap}. Entries need not be distinct: {@code LOWER} turns (a, A) into (a, a).
 */
public final class Dictionary {
  private final BytesVector entries;
  private int size;

  /** Creates a dictionary of the first {@code size} rows of a vector that is not encoded. */
  public Dictionary(BytesVector entries, int size) {
    this.entries = entries;
    this.size = size;
  }

  public BytesVector entries() {
    return entries;
  }

  public int size() {
    return size;
  }

  /** Includes the rows that the dictionary's creator has appended to {@link #entries}. */
  public void growTo(int largerSize) {
    size = largerSize;
  }
}
