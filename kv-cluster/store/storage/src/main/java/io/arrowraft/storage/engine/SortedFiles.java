package io.arrowraft.storage.engine;

import java.util.List;

/**
 * A staging area for files of sorted key-value pairs, stored alongside an engine's data until
 * {@link Engine#ingest} adds them to it. Writing a file does not affect the engine's readers and
 * writers.
 *
 * <p>A finished file is durable. An unfinished file is removed on restart. A deleted file may
 * reappear after a crash, so callers must keep their own record of which files are valid.
 *
 * <p>Thread-safe, but a {@link Writer} must be used by one thread at a time.
 */
public interface SortedFiles {
  /**
   * Identifies a finished file.
   *
   * @param name the name the file was created with
   * @param family the column family that all its entries belong to
   */
  record Name(String name, ColumnFamily family) {
    /** Pattern for valid names. It is restrictive because the names are used as file names. */
    private static final String LEGAL = "[a-z0-9-]{1,100}";

    public Name {
      if (!name.matches(LEGAL)) {
        throw new IllegalArgumentException(
            "Invalid sorted file name '" + name + "': it must match " + LEGAL);
      }
    }
  }

  /** Writes one file. */
  interface Writer extends AutoCloseable {
    /**
     * Appends a key-value pair.
     *
     * @param key must be greater than the previous key
     * @throws IllegalArgumentException if the key is out of order
     */
    void put(byte[] key, byte[] value);

    /** Returns the approximate current size of the file on disk, in bytes. */
    long byteSize();

    /**
     * Completes the file and makes it durable, replacing any file with the same name.
     *
     * @throws IllegalStateException if the file is empty
     */
    void finish();

    /** Discards the file if it is unfinished. Idempotent. */
    @Override
    void close();
  }

  /** Writes a copy of another engine's file, from the bytes that its {@link #read} returns. */
  interface Copy extends AutoCloseable {
    void append(byte[] bytes);

    /**
     * Verifies the copy and makes it durable, replacing any file with the same name.
     *
     * @param pairs the number of pairs in the original
     * @throws IllegalArgumentException if the copy is incomplete or corrupt
     */
    void finish(long pairs);

    /** Discards the copy if it is unfinished. Idempotent. */
    @Override
    void close();
  }

  /**
   * Creates a file.
   *
   * @throws EngineException if the engine is closed or a disk error occurs
   */
  Writer create(Name name);

  /**
   * Creates a copy of another engine's file.
   *
   * @throws EngineException if the engine is closed or a disk error occurs
   */
  Copy createCopy(Name name);

  /**
   * Reads up to {@code length} bytes of a finished file, in the format of this kind of engine.
   *
   * @return an empty array at the end of the file
   * @throws EngineException if the file does not exist or a disk error occurs
   */
  byte[] read(String name, long offset, int length);

  /** Returns the sorted names of all finished files. */
  List<String> names();

  boolean contains(String name);

  /** Returns the total size on disk of all finished and unfinished files, in bytes. */
  long byteSize();

  /** Deletes a finished file if it exists. Data already ingested from it is unaffected. */
  void delete(String name);
}
