package io.arrowraft.kv.bulk;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A record in the cluster that announces a running import. All versions of an import have the
 * timestamp of its start, so a reader of changes may have passed that timestamp when they arrive.
 * The marker is committed before that timestamp and deleted after the last version has arrived,
 * which shows a log backup when to copy the range again, and a stream when to continue.
 *
 * @param begun a unique timestamp from before the import, which is part of the key
 * @param expiresAtMillis placement driver time after which the import can be assumed to have died
 */
public record ImportMarker(Timestamp begun, KeyRange range, long expiresAtMillis) {
  /** The prefix of the markers' keys, among the other metadata. */
  public static final Bytes PREFIX = Bytes.ofUtf8("m/arrowraft/import/");

  private static final byte VERSION = 1;
  private static final int PAGE_PAIRS = 256;
  private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

  /** Returns the markers that have not expired at the time of a snapshot. */
  public static CompletableFuture<List<ImportMarker>> runningAt(SnapshotReader snapshot) {
    ScanRange all = ScanRange.of(PREFIX, KeyRange.prefixEnd(PREFIX.unsafeArray()));
    return addRunning(snapshot, all, new ArrayList<>());
  }

  private static CompletableFuture<List<ImportMarker>> addRunning(
      SnapshotReader snapshot, ScanRange range, List<ImportMarker> running) {
    return snapshot
        .scan(range, PAGE_PAIRS)
        .thenCompose(
            page -> {
              page.pairs().stream()
                  .map(ImportMarker::decode)
                  .filter(each -> each.expiresAtMillis >= snapshot.timestamp().physicalMillis())
                  .forEach(running::add);
              return page.continuation()
                  .map(next -> addRunning(snapshot, range.continuedAt(next), running))
                  .orElseGet(() -> CompletableFuture.completedFuture(running));
            });
  }

  /** Ends the import of a process that has died, unless the marker has been renewed. */
  public CompletableFuture<Void> deleteIfUnchanged(Transactions transactions) {
    return transactions.retrying(
        transaction ->
            transaction
                .get(key(begun))
                .thenAccept(
                    stored -> {
                      if (stored.equals(Optional.of(encode()))) {
                        transaction.delete(key(begun));
                      }
                    }));
  }

  static Bytes key(Timestamp begun) {
    return Bytes.wrap(
        ByteBuffer.allocate(PREFIX.length() + Long.BYTES)
            .put(PREFIX.unsafeArray())
            .putLong(begun.value())
            .array());
  }

  Bytes encode() {
    return Bytes.wrap(
        ByteBuffer.allocate(HEADER_BYTES + range.start().length() + range.end().length())
            .put(VERSION)
            .putLong(expiresAtMillis)
            .putInt(range.start().length())
            .put(range.start().unsafeArray())
            .put(range.end().unsafeArray())
            .array());
  }

  public static ImportMarker decode(KeyValue stored) {
    byte[] bytes = stored.value().unsafeArray();
    if (bytes.length < HEADER_BYTES || bytes[0] != VERSION) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "The import marker at key " + stored.key() + " is corrupt: " + stored.value());
    }
    ByteBuffer header = ByteBuffer.wrap(bytes);
    int endAt = HEADER_BYTES + header.getInt(1 + Long.BYTES);
    return new ImportMarker(
        new Timestamp(ByteBuffer.wrap(stored.key().unsafeArray()).getLong(PREFIX.length())),
        KeyRange.of(
            Arrays.copyOfRange(bytes, HEADER_BYTES, endAt),
            Arrays.copyOfRange(bytes, endAt, bytes.length)),
        header.getLong(1));
  }
}
