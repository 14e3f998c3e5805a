package io.arrowraft.backup.storage;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.crypto.tink.subtle.Random;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Optional;

/**
 * Opens a storage with or without a master key, and checks that this matches its contents. An
 * encrypted location has one random data key, which is stored in {@value #KEY_FILE}, encrypted with
 * the master key. The master key never leaves the process that reads it.
 */
public final class StorageEncryption {
  static final String KEY_FILE = "data-key.enc";

  /** The associated data of the wrapped key, which also identifies the format. */
  private static final byte[] FORMAT =
      "arrowraft backup data key, version 1".getBytes(StandardCharsets.UTF_8);

  private StorageEncryption() {}

  /**
   * Opens a storage without modifying it.
   *
   * @param keyFile a file with the master key as 64 hexadecimal digits
   * @throws IOException if the key is wrong or missing, or if the location is not encrypted
   *     although a key is given
   */
  public static BackupStorage openForReading(StorageAddress address, Optional<Path> keyFile)
      throws IOException {
    return open(address, keyFile, false);
  }

  /** Same as {@link #openForReading}, but creates the data key if the location is empty. */
  public static BackupStorage openForWriting(StorageAddress address, Optional<Path> keyFile)
      throws IOException {
    return open(address, keyFile, true);
  }

  private static BackupStorage open(StorageAddress address, Optional<Path> keyFile, boolean create)
      throws IOException {
    BackupStorage plain = address.open();
    try {
      if (keyFile.isPresent()) {
        return decrypting(plain, keyFile.get(), create);
      }
      if (plain.children("").contains(KEY_FILE)) {
        throw new IOException(
            "The backups in " + address + " are encrypted. Specify their key with --key-file.");
      }
      return plain;
    } catch (IOException | RuntimeException failed) {
      plain.close();
      throw failed;
    }
  }

  private static BackupStorage decrypting(BackupStorage plain, Path keyFile, boolean create)
      throws IOException {
    try {
      Aead master = new AesGcmJce(readMasterKey(keyFile));
      boolean empty = plain.children("").isEmpty();
      if (empty && create) {
        // If another process creates the key first, this one uses that key.
        plain.createIfAbsent(
            KEY_FILE, master.encrypt(Random.randBytes(EncryptedStorage.KEY_BYTES), FORMAT));
      }
      Optional<byte[]> wrapped = plain.read(KEY_FILE);
      if (wrapped.isEmpty()) {
        // Reading on without a key would let an attacker substitute unencrypted files.
        throw new IOException(
            empty
                ? plain.describe("") + " contains no backup. Specify the location of a backup."
                : plain.describe(KEY_FILE)
                    + " is missing, so the location is not encrypted or has lost its data key. Omit"
                    + " --key-file, use a new location for encrypted backups, or restore the file"
                    + " from a copy.");
      }
      return new EncryptedStorage(plain, Bytes.wrap(master.decrypt(wrapped.get(), FORMAT)));
    } catch (GeneralSecurityException wrong) {
      throw new IOException(
          "The key in "
              + keyFile
              + " does not decrypt "
              + plain.describe(KEY_FILE)
              + ". Specify the key with which the backups were written. If it is that key, the"
              + " file is corrupt; restore it from a copy.",
          wrong);
    }
  }

  private static byte[] readMasterKey(Path file) throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IOException("Cannot read the key file " + file + ". Check --key-file.");
    }
    String text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
    if (!text.matches("\\p{XDigit}{64}")) {
      throw new IOException(
          "The key file "
              + file
              + " must contain 64 hexadecimal digits. Create a key with `openssl rand -hex 32`.");
    }
    return HexFormat.of().parseHex(text);
  }
}
