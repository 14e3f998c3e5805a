package io.arrowraft.server.ingest;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.importsst.Pair;
import io.arrowraft.proto.importsst.RawWriteBatch;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.WriteBatch;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Writes the key-value pairs of one stream to staged files. The output is identical on every store,
 * because it depends on no local state such as the clock. A stream from the region's leader carries
 * the finished files instead. Not thread-safe.
 */
final class Upload implements AutoCloseable {

  private final Engine engine;
  private final boolean mayReplaceVersions;
  private final StagedFiles staged;
  private final IngestConfig config;
  private final Bounds timestamps;
  private final ImportMeters meters;
  private final long sinceNanos;
  private final SSTMeta meta;
  private final FamilyFile values;
  private final FamilyFile writes;
  private final FamilyFile raw;
  private final List<String> names;
  private OptionalLong ttlStart = OptionalLong.empty();
  private boolean closed;

  /** The file whose bytes the leader is sending, or null. */
  private FamilyFile copying;

  /** Validates the commit timestamps of imported versions. */
  @FunctionalInterface
  interface Bounds {
    /**
     * Throws {@link io.arrowraft.server.region.SafePointPassedException} or {@link RpcException} if
     * the timestamp is outside the allowed range.
     */
    void requireImportable(long commitTimestamp);
  }

  Upload(
      Engine engine,
      StagedFiles staged,
      IngestConfig config,
      Bounds timestamps,
      ImportMeters meters,
      SSTMeta meta,
      boolean mayReplaceVersions) {
    this.engine = engine;
    this.mayReplaceVersions = mayReplaceVersions;
    this.staged = staged;
    this.config = config;
    this.timestamps = timestamps;
    this.meters = meters;
    this.sinceNanos = meters.nanos();
    this.meta = meta;
    this.values = file(engine, ColumnFamily.DEFAULT);
    this.writes = file(engine, ColumnFamily.WRITE);
    this.raw = file(engine, ColumnFamily.RAW);
    this.names = FileNames.names(meta);
    staged.begin(names);
  }

  private FamilyFile file(Engine engine, ColumnFamily family) {
    return new FamilyFile(engine, family, FileNames.identity(meta, family));
  }

  /**
   * Writes transactional pairs as committed versions. The batch's timestamp is both their start and
   * commit timestamp.
   */
  void put(WriteBatch batch) {
    long timestamp = batch.getCommitTs();
    if (timestamp == 0) {
      throw FileNames.invalid("The batch has no commit_ts.");
    }
    timestamps.requireImportable(timestamp);
    values.committedAt(timestamp);
    writes.committedAt(timestamp);
    for (Pair pair : batch.getPairsList()) {
      byte[] key = Memcomparable.encode(plainKey(pair));
      byte[] version = MvccKeys.withTimestamp(key, timestamp);
      boolean delete = pair.getOp() == Pair.OP.Delete;
      Bytes value = Bytes.wrap(pair.getValue().toByteArray());
      boolean inline = !delete && value.length() <= Lock.SHORT_VALUE_BYTES_MAX;
      if (!delete && !inline) {
        requireNoOtherValue(ColumnFamily.DEFAULT, version, value.unsafeArray());
        put(values, version, value.unsafeArray(), key, false);
      }
      Write write =
          new Write(
              delete ? WriteType.DELETE : WriteType.PUT,
              timestamp,
              inline ? value : null,
              false,
              OptionalLong.empty(),
              0,
              Bytes.EMPTY);
      byte[] record = write.encode();
      requireNoOtherValue(ColumnFamily.WRITE, version, record);
      put(writes, version, record, key, delete);
    }
    requireWithinSizeLimit();
  }

  /**
   * Rejects an imported version if the key already has a different value at the same timestamp,
   * unless the caller may replace versions. A retried import sends identical pairs and is accepted.
   */
  private void requireNoOtherValue(ColumnFamily family, byte[] version, byte[] value) {
    byte[] stored = mayReplaceVersions ? null : engine.get(family, version);
    if (stored != null && !Arrays.equals(stored, value)) {
      throw new RpcException(
          RpcStatus.PERMISSION_DENIED,
          "The import would replace the stored version of a key at timestamp %s, which needs the role administrator. Import at a new timestamp."
              .formatted(Long.toUnsignedString(MvccKeys.timestamp(version))));
    }
  }

  SSTMeta meta() {
    return meta;
  }

  boolean hasTime() {
    return ttlStart.isPresent();
  }

  /**
   * Sets the TTL start time for pairs that have a TTL but no timestamp, in seconds since the epoch.
   */
  void ttlStart(long seconds) {
    ttlStart = OptionalLong.of(seconds);
  }

  /** Writes raw pairs. */
  void put(RawWriteBatch batch) {
    if (Long.compareUnsigned(batch.getTtl(), RawValue.TTL_SECONDS_MAX) > 0) {
      throw FileNames.invalid(
          "The ttl is %s seconds, and the limit is %d. Use 0 for pairs that never expire."
              .formatted(Long.toUnsignedString(batch.getTtl()), RawValue.TTL_SECONDS_MAX));
    }
    long expiry = 0;
    if (batch.getTtl() != 0) {
      // Do not use the local clock, or the pairs would expire at different times on different
      // replicas.
      long since =
          batch.getTs() != 0
              ? Timestamps.physicalMillis(batch.getTs()) / 1000
              : ttlStart.orElseThrow(
                  () -> new IllegalStateException("the stream has no TTL start time"));
      expiry = Math.addExact(since, batch.getTtl());
    }
    for (Pair pair : batch.getPairsList()) {
      if (pair.getOp() == Pair.OP.Delete) {
        throw FileNames.invalid("A raw import cannot contain deletes.");
      }
      byte[] key = config.api().stored(plainKey(pair).unsafeArray());
      RawValue value = new RawValue(Bytes.wrap(pair.getValue().toByteArray()), expiry);
      put(raw, key, value.encode(), key, false);
    }
    requireWithinSizeLimit();
  }

  /** Writes a part of the files that the region's leader has built and validated. */
  void put(ReceiveRequest chunk) {
    if (chunk.hasFile()) {
      StagedFile file = chunk.getFile();
      copying =
          Stream.of(values, writes, raw)
              .filter(candidate -> candidate.name().equals(file.getName()))
              .findFirst()
              .orElseThrow(
                  () -> FileNames.invalid(file.getName() + " is not a file of this stream."));
      if (copying != raw) {
        timestamps.requireImportable(file.getCommitTimestamp());
      }
      copying.beginCopy(file);
    } else if (copying == null) {
      throw FileNames.invalid("A file's metadata must precede its data.");
    } else {
      copying.append(chunk.getData().toByteArray());
      requireWithinSizeLimit();
    }
  }

  private static void put(
      FamilyFile file, byte[] key, byte[] value, byte[] regionKey, boolean delete) {
    try {
      file.put(key, value, regionKey, delete);
    } catch (IllegalArgumentException disorder) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "The keys of an import stream must be unique and in ascending order.",
          disorder);
    }
  }

  private Bytes plainKey(Pair pair) {
    if (pair.getKey().isEmpty() || pair.getKey().size() > config.keyBytesMax()) {
      throw FileNames.invalid(
          "A key must have 1 to "
              + config.keyBytesMax()
              + " bytes, but has "
              + pair.getKey().size()
              + ".");
    }
    return Bytes.wrap(pair.getKey().toByteArray());
  }

  private void requireWithinSizeLimit() {
    long bytes = values.byteSize() + writes.byteSize() + raw.byteSize();
    if (bytes > config.streamBytesMax()) {
      throw new RpcException(
          RpcStatus.INVALID_ARGUMENT,
          "An import stream can carry at most "
              + config.streamBytesMax()
              + " bytes, but this one has "
              + bytes
              + ". Split it into several streams.");
    }
  }

  /**
   * Makes the staged files and their metadata records durable, and returns the file descriptions
   * for the client.
   */
  List<SSTMeta> finish() {
    List<StagedFile> files = new ArrayList<>();
    try {
      for (FamilyFile file : List.of(values, writes, raw)) {
        if (!file.isEmpty()) {
          files.add(file.finish());
        }
      }
    } catch (RpcException corrupt) {
      // Files without a record would otherwise remain until the next restart.
      files.forEach(file -> engine.sortedFiles().delete(file.getName()));
      throw corrupt;
    }
    staged.add(files);
    List<SSTMeta> metas = files.stream().map(file -> FileNames.meta(meta, file)).toList();
    meters.staged(sinceNanos, metas);
    return metas;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      values.close();
      writes.close();
      raw.close();
      staged.end(names);
    }
  }
}
