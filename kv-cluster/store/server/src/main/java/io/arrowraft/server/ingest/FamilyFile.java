package io.arrowraft.server.ingest;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.SortedFiles;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** Writes the staged file for one column family of an import stream. Not thread-safe. */
final class FamilyFile implements AutoCloseable {
  private static final int CHECKSUM_BUFFER_BYTES = 8 << 10;

  private final Engine engine;
  private final SortedFiles.Name name;
  private final StagedFile identity;
  private final CRC32 checksum = new CRC32();

  /** The bytes that are not in the checksum yet. CRC32 is several times slower on short inputs. */
  private final ByteBuffer unsummed = ByteBuffer.allocate(CHECKSUM_BUFFER_BYTES);

  private SortedFiles.Writer writer;
  private SortedFiles.Copy copy;

  /** The metadata record of the file that {@link #copy} receives. */
  private StagedFile original;

  private byte[] firstKey;
  private byte[] lastKey;
  private long pairs;
  private long deletes;
  private long bytes;
  private long lowestTimestamp;
  private long highestTimestamp;

  /**
   * Creates a file writer.
   *
   * @param identity name, region and epoch of the file
   */
  FamilyFile(Engine engine, ColumnFamily family, StagedFile identity) {
    this.engine = engine;
    this.name = new SortedFiles.Name(identity.getName(), family);
    this.identity = identity;
  }

  /**
   * Appends a key-value pair. The first pair creates the file.
   *
   * @param regionKey the key without its version suffix
   */
  void put(byte[] key, byte[] value, byte[] regionKey, boolean delete) {
    if (writer == null) {
      writer = engine.sortedFiles().create(name);
      firstKey = regionKey;
    }
    writer.put(key, value);
    lastKey = regionKey;
    pairs++;
    deletes += delete ? 1 : 0;
    bytes += key.length + value.length;
    addToChecksum(key, value);
  }

  private void addToChecksum(byte[] key, byte[] value) {
    if (unsummed.remaining() < 2 * Integer.BYTES) {
      flushChecksum();
    }
    unsummed.putInt(key.length).putInt(value.length);
    if (key.length + value.length <= unsummed.remaining()) {
      unsummed.put(key).put(value);
    } else {
      flushChecksum();
      checksum.update(key);
      checksum.update(value);
    }
  }

  private void flushChecksum() {
    checksum.update(unsummed.flip());
    unsummed.clear();
  }

  /** Starts to receive the bytes of the file that another store has built, instead of pairs. */
  void beginCopy(StagedFile record) {
    boolean same =
        record.getFamily() == identity.getFamily()
            && record.getRegionId() == identity.getRegionId()
            && record.getEpoch().equals(identity.getEpoch());
    if (!same || !isEmpty()) {
      throw FileNames.invalid(
          "File " + name() + " was sent twice, or does not match the stream's region and epoch.");
    }
    copy = engine.sortedFiles().createCopy(name);
    original = record;
  }

  void append(byte[] data) {
    copy.append(data);
    bytes += data.length;
  }

  /**
   * Records the commit timestamp of the versions written next, so that the file's metadata has the
   * lowest and the highest one.
   */
  void committedAt(long timestamp) {
    if (lowestTimestamp == 0 || Long.compareUnsigned(timestamp, lowestTimestamp) < 0) {
      lowestTimestamp = timestamp;
    }
    highestTimestamp = Timestamps.max(highestTimestamp, timestamp);
  }

  String name() {
    return name.name();
  }

  boolean isEmpty() {
    return pairs == 0 && copy == null;
  }

  long byteSize() {
    return bytes;
  }

  /** Makes the file durable and returns its metadata record, which the caller must persist. */
  StagedFile finish() {
    if (copy != null) {
      try {
        copy.finish(original.getPairs());
      } catch (IllegalArgumentException corrupt) {
        throw FileNames.invalid(
            "The copy of file " + name() + " is corrupt: " + corrupt.getMessage());
      }
      return original;
    }
    writer.finish();
    flushChecksum();
    return identity.toBuilder()
        .setFamily(Mutations.familyOf(name.family()))
        .setFirstKey(ByteString.copyFrom(firstKey))
        .setLastKey(ByteString.copyFrom(lastKey))
        .setPairs(pairs)
        .setDeletes(deletes)
        .setBytes(bytes)
        .setChecksum((int) checksum.getValue())
        .setCommitTimestamp(lowestTimestamp)
        .setLaterCommitTimestamp(highestTimestamp == lowestTimestamp ? 0 : highestTimestamp)
        .build();
  }

  @Override
  public void close() {
    if (writer != null) {
      writer.close();
    }
    if (copy != null) {
      copy.close();
    }
  }
}
