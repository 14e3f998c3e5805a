package io.arrowraft.backup.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/**
 * A set of named files. A name is a relative path such as {@code backup-000001/manifest.json}. A
 * folder is a name without a trailing slash, or the empty string for the root, and exists as long
 * as it contains a file.
 */
public interface BackupStorage extends Closeable {
  /** Writes the contents of a file. It may close the stream, but does not have to. */
  @FunctionalInterface
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * A listed file.
   *
   * @param name the full name, including the folder
   * @param bytes the size of its contents, before encryption
   */
  record StoredFile(String name, long bytes) {}

  /** Atomically creates or replaces a file. If {@code content} throws, nothing changes. */
  void create(String name, Content content) throws IOException;

  /**
   * Atomically creates a small file unless it exists, for locks and commit markers.
   *
   * @param content should be unique to the caller, because a request whose response was lost is
   *     recognized by its content
   * @return whether this call created the file
   */
  boolean createIfAbsent(String name, byte[] content) throws IOException;

  /**
   * Opens a file for reading. Reads throw {@link CorruptFileException} if an encrypted file fails
   * authentication.
   *
   * @throws NoSuchFileException if the file does not exist
   */
  SeekableByteChannel openChannel(String name) throws IOException;

  /** Lists the files in a folder and its subfolders, sorted by name. */
  List<StoredFile> list(String folder) throws IOException;

  /** Lists the simple names of the files and folders directly in a folder, sorted. */
  List<String> children(String folder) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /**
   * Frees the space of the writes under a folder that have not completed, such as those of a killed
   * process. Writes that are still running fail.
   */
  void discardIncomplete(String folder) throws IOException;

  /** Returns the address at which another process can open this storage. */
  StorageAddress address();

  /** Same as {@link #address}, with the credentials that this process currently uses. */
  default StorageAddress addressWithCredentials() throws IOException {
    return address();
  }

  /** Returns the path or URL of a file or folder, for messages. */
  default String describe(String name) {
    return address().describe(name);
  }

  /** Opens a file for sequential reading. See {@link #openChannel}. */
  default InputStream open(String name) throws IOException {
    return Channels.newInputStream(openChannel(name));
  }

  /** Reads a small file, or returns empty if it does not exist. */
  default Optional<byte[]> read(String name) throws IOException {
    try (InputStream in = open(name)) {
      return Optional.of(in.readAllBytes());
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  /** Atomically creates or replaces a small file. */
  default void write(String name, byte[] content) throws IOException {
    create(name, out -> out.write(content));
  }
}
