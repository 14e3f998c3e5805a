package io.arrowraft.backup.storage;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import io.arrowraft.keys.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

/**
 * Encrypts the files of another storage with Tink's AES-GCM-HKDF streaming AEAD. Each file has its
 * own derived key, and its name is the associated data. Names and sizes are not hidden.
 */
final class EncryptedStorage implements BackupStorage {
  static final int KEY_BYTES = 32;
  private static final int SEGMENT_BYTES = 64 << 10;
  private static final int HEADER_BYTES = 1 + KEY_BYTES + 7;
  private static final int TAG_BYTES = 16;

  private final BackupStorage plain;
  private final Bytes dataKey;
  private final StreamingAead aead;

  EncryptedStorage(BackupStorage plain, Bytes dataKey) {
    this.plain = plain;
    this.dataKey = dataKey;
    try {
      this.aead =
          new AesGcmHkdfStreaming(dataKey.toByteArray(), "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
    } catch (GeneralSecurityException tooShort) {
      throw new IllegalArgumentException("A data key must have " + KEY_BYTES + " bytes.", tooShort);
    }
  }

  @Override
  public void create(String name, Content content) throws IOException {
    plain.create(name, out -> encrypt(name, content, out));
  }

  @Override
  public boolean createIfAbsent(String name, byte[] content) throws IOException {
    ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
    encrypt(name, out -> out.write(content), encrypted);
    return plain.createIfAbsent(name, encrypted.toByteArray());
  }

  private void encrypt(String name, Content content, OutputStream target) throws IOException {
    try (OutputStream out = aead.newEncryptingStream(target, associatedData(name))) {
      content.writeTo(out);
    } catch (GeneralSecurityException failed) {
      throw new IOException("Cannot encrypt " + describe(name), failed);
    }
  }

  @Override
  public SeekableByteChannel openChannel(String name) throws IOException {
    Ciphertext source = new Ciphertext(plain.openChannel(name));
    try {
      return new Plaintext(
          name, source, aead.newSeekableDecryptingChannel(source, associatedData(name)));
    } catch (GeneralSecurityException | IOException invalidSize) {
      source.close();
      throw new CorruptFileException(describe(name), invalidSize);
    }
  }

  private static byte[] associatedData(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public List<StoredFile> list(String folder) throws IOException {
    return plain.list(folder).stream()
        .filter(file -> !file.name().equals(StorageEncryption.KEY_FILE))
        .map(file -> new StoredFile(file.name(), plaintextBytes(file.bytes())))
        .toList();
  }

  private static long plaintextBytes(long stored) {
    long segments = (stored + SEGMENT_BYTES - 1) / SEGMENT_BYTES;
    return Math.max(0, stored - HEADER_BYTES - segments * TAG_BYTES);
  }

  @Override
  public List<String> children(String folder) throws IOException {
    return plain.children(folder).stream()
        .filter(name -> !(folder.isEmpty() && name.equals(StorageEncryption.KEY_FILE)))
        .toList();
  }

  @Override
  public void delete(String name) throws IOException {
    plain.delete(name);
  }

  @Override
  public void discardIncomplete(String folder) throws IOException {
    plain.discardIncomplete(folder);
  }

  @Override
  public StorageAddress address() {
    return withDataKey(plain.address());
  }

  @Override
  public StorageAddress addressWithCredentials() throws IOException {
    return withDataKey(plain.addressWithCredentials());
  }

  private StorageAddress withDataKey(StorageAddress address) {
    return new StorageAddress(address.location(), address.s3(), Optional.of(dataKey));
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }

  /** Forwards to a channel. */
  private abstract static class Forwarding implements ReadOnlyChannel {
    final SeekableByteChannel channel;

    Forwarding(SeekableByteChannel channel) {
      this.channel = channel;
    }

    @Override
    public long position() throws IOException {
      return channel.position();
    }

    @Override
    public SeekableByteChannel position(long position) throws IOException {
      channel.position(position);
      return this;
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public boolean isOpen() {
      return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  /** Records read failures, because Tink reports them and corruption with the same exception. */
  private static final class Ciphertext extends Forwarding {
    private boolean failed;

    Ciphertext(SeekableByteChannel channel) {
      super(channel);
    }

    /** Fills the buffer, because Tink does not repeat a partial read by itself. */
    @Override
    public int read(ByteBuffer target) throws IOException {
      failed = true;
      int start = target.position();
      int last = 0;
      while (target.hasRemaining() && last >= 0) {
        last = channel.read(target);
      }
      if (target.hasRemaining()) {
        throw new IOException("The file was truncated while it was being read");
      }
      failed = false;
      return target.position() - start;
    }
  }

  private final class Plaintext extends Forwarding {
    private final String name;
    private final Ciphertext source;

    Plaintext(String name, Ciphertext source, SeekableByteChannel decrypting) {
      super(decrypting);
      this.name = name;
      this.source = source;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      try {
        int count = channel.read(target);
        return count == 0 && target.hasRemaining() ? verifiedEnd() : count;
      } catch (IOException failure) {
        throw source.failed ? failure : new CorruptFileException(describe(name), failure);
      }
    }

    /**
     * If the last segment has no plaintext, Tink 1.20 neither authenticates it nor reports the end.
     * This happens only with an empty or a truncated file, which a sequential read tells apart.
     */
    private int verifiedEnd() throws IOException {
      try (InputStream stored = plain.open(name)) {
        aead.newDecryptingStream(stored, associatedData(name))
            .transferTo(OutputStream.nullOutputStream());
        return -1;
      } catch (GeneralSecurityException invalid) {
        throw new IOException(invalid);
      }
    }
  }
}
