package io.arrowraft.backup.directory;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.backup.format.BackupPart;
import io.arrowraft.backup.format.FileFormat;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.CorruptFileException;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** The folder of one backup, which contains its manifest, checksums and data files. */
public record BackupFolder(BackupStorage storage, String name) {
  static final String MANIFEST = "manifest.json";
  private static final String SUMS = "SHA256SUMS";
  private static final String REMEDY = ". Restore it from a copy, or use another backup.";

  /** Returns the folder's path or URL, for messages. */
  public String describe() {
    return storage.describe(name);
  }

  public String describe(String file) {
    return storage.describe(file(file));
  }

  /** Returns a file's name in the storage, rejecting names that point outside the folder. */
  String file(String file) {
    if (file.startsWith("/") || List.of(file.split("/")).contains("..")) {
      throw new BackupException(
          describe(MANIFEST) + " refers to " + file + ", which is outside the backup" + REMEDY);
    }
    return name + "/" + file;
  }

  boolean hasManifest() throws IOException {
    return storage.children(name).contains(MANIFEST);
  }

  /** Reads the manifest of a completed backup and verifies it against the checksums. */
  public Manifest checkedManifest() throws IOException {
    byte[] text = read(file(MANIFEST));
    String sums = new String(read(file(SUMS)), StandardCharsets.ISO_8859_1);
    if (!sums.startsWith(line(sha256(text), MANIFEST))) {
      throw new BackupException(
          "%s is corrupt, or its checksum in %s is wrong%s"
              .formatted(describe(MANIFEST), describe(SUMS), REMEDY));
    }
    Manifest manifest = parse(file(MANIFEST), text);
    if (!sums.equals(sums(text, manifest))) {
      throw new BackupException(describe(SUMS) + " is corrupt" + REMEDY);
    }
    return manifest;
  }

  private byte[] read(String file) throws IOException {
    try {
      return storage
          .read(file)
          .orElseThrow(() -> new BackupException(storage.describe(file) + " is missing" + REMEDY));
    } catch (CorruptFileException corrupt) {
      throw new BackupException(corrupt.getMessage() + REMEDY, corrupt);
    }
  }

  /** Reads a manifest or a checkpoint by its name in the storage, without a checksum. */
  Manifest readManifest(String file) throws IOException {
    return parse(file, read(file));
  }

  private Manifest parse(String file, byte[] text) {
    try {
      JsonNode json = Manifest.JSON.readTree(text);
      int version = json.path("version").asInt();
      if (version != Manifest.VERSION) {
        throw new BackupException(
            "%s has format version %d, but this release reads version %d. Use the release that wrote the backup."
                .formatted(storage.describe(file), version, Manifest.VERSION));
      }
      return Manifest.JSON.treeToValue(json, Manifest.class);
    } catch (IOException malformed) {
      throw new BackupException(storage.describe(file) + " is corrupt" + REMEDY, malformed);
    }
  }

  /** Checks only that the files exist and have the expected sizes. Returns the first problem. */
  public Optional<String> checkSizes(List<BackupPart.DataFile> files) throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    storage.list(name).forEach(file -> sizes.put(file.name(), file.bytes()));
    for (BackupPart.DataFile expected : files) {
      Long bytes = sizes.get(file(expected.path()));
      if (bytes == null || bytes != expected.bytes()) {
        return Optional.of(bytes == null ? missing(expected) : wrongSize(expected, bytes));
      }
    }
    return Optional.empty();
  }

  private String missing(BackupPart.DataFile file) {
    return describe(file.path()) + " is missing";
  }

  private String wrongSize(BackupPart.DataFile file, long bytes) {
    return describe(file.path())
        + " is corrupt: it has "
        + bytes
        + " bytes instead of "
        + file.bytes();
  }

  /**
   * Checks a file's existence, size and checksum. Returns the problem, if any.
   *
   * @param eachRead receives the number of bytes of each read
   */
  public Optional<String> check(BackupPart.DataFile expected, LongConsumer eachRead)
      throws IOException {
    MessageDigest digest = newDigest();
    byte[] buffer = new byte[64 << 10];
    long bytes = 0;
    try (InputStream in = storage.open(file(expected.path()))) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        digest.update(buffer, 0, count);
        bytes += count;
        eachRead.accept(count);
      }
    } catch (NoSuchFileException absent) {
      return Optional.of(missing(expected));
    } catch (CorruptFileException corrupt) {
      return Optional.of(corrupt.getMessage());
    }
    if (bytes != expected.bytes()) {
      return Optional.of(wrongSize(expected, bytes));
    }
    return HexFormat.of().formatHex(digest.digest()).equals(expected.sha256())
        ? Optional.empty()
        : Optional.of(describe(expected.path()) + " is corrupt: its checksum does not match");
  }

  /** Supplies entries in key order, and then null. */
  public interface Entries {
    FileFormat.Entry next() throws IOException;
  }

  /** Writes a data file and returns its manifest entry. */
  public BackupPart.DataFile write(String path, FileFormat format, Entries entries)
      throws IOException {
    List<BackupPart.DataFile> written = new ArrayList<>();
    storage.create(
        file(path),
        target -> {
          Measured measured = new Measured(target);
          Bytes lastKey = Bytes.EMPTY;
          long count = 0;
          try (FileFormat.Writer out = format.create(measured)) {
            for (FileFormat.Entry entry = entries.next(); entry != null; entry = entries.next()) {
              out.write(entry);
              lastKey = entry.key();
              count++;
            }
          }
          HexFormat hex = HexFormat.of();
          written.add(
              new BackupPart.DataFile(
                  path,
                  measured.bytes,
                  hex.formatHex(measured.getMessageDigest().digest()),
                  count,
                  hex.formatHex(lastKey.unsafeArray())));
        });
    return written.get(0);
  }

  /** Writes the manifest unless there is one, and returns whether it did. */
  public boolean commit(Manifest manifest) throws IOException {
    return storage.createIfAbsent(file(MANIFEST), manifest.encode());
  }

  /** Writes the checksums for the committed manifest, and deletes the files that it omits. */
  public void seal() throws IOException {
    byte[] text = read(file(MANIFEST));
    Manifest manifest = parse(file(MANIFEST), text);
    storage.write(file(SUMS), sums(text, manifest).getBytes(StandardCharsets.UTF_8));
    Set<String> kept = new TreeSet<>(List.of(file(MANIFEST), file(SUMS)));
    manifest.files().forEach(each -> kept.add(file(each.path())));
    deleteExcept(kept);
  }

  void delete() throws IOException {
    deleteExcept(Set.of());
  }

  private void deleteExcept(Set<String> kept) throws IOException {
    storage.discardIncomplete(name);
    for (BackupStorage.StoredFile file : storage.list(name)) {
      if (!kept.contains(file.name())) {
        storage.delete(file.name());
      }
    }
  }

  private static String sums(byte[] text, Manifest manifest) {
    return line(sha256(text), MANIFEST)
        + manifest.files().stream()
            .map(each -> line(each.sha256(), each.path()))
            .collect(Collectors.joining());
  }

  private static String line(String sha256, String file) {
    return sha256 + "  " + file + "\n";
  }

  private static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(newDigest().digest(bytes));
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("The JDK does not provide SHA-256", impossible);
    }
  }

  /** Computes the size and the checksum of what is written. */
  private static final class Measured extends DigestOutputStream {
    private long bytes;

    Measured(OutputStream target) {
      super(target, newDigest());
    }

    @Override
    public void write(int value) throws IOException {
      super.write(value);
      bytes++;
    }

    @Override
    public void write(byte[] values, int offset, int count) throws IOException {
      super.write(values, offset, count);
      bytes += count;
    }
  }
}
