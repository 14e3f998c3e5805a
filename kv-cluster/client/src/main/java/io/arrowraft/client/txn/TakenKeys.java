package io.arrowraft.client.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.txn.Mutation.Kind;
import io.arrowraft.keys.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Keys of a distributed transaction that one share deletes and another one stores something under,
 * as when two rows exchange their values of a unique column. Shares know nothing of each other, so
 * the one that stores only notes what it wants, in records of the transaction itself. Once all
 * shares have finished, whoever commits looks whether the keys are free, and writes them.
 *
 * <pre>
 * before   b=1
 * share 0  deletes b
 * share 1  wants b=2        its record 0: b=2
 * commit   finds that b is deleted, puts b=2, removes the record, commits
 * </pre>
 *
 * <p>All of that may be done again, by another process too. Confined to the client's loop.
 */
final class TakenKeys {
  private static final int VERSION = 1;
  private static final int RECORD_BYTES_MAX = 1 << 20;

  private final FlushedWrites writes;

  TakenKeys(FlushedWrites writes) {
    this.writes = writes;
  }

  /** Records that hold what a share wants, none of them large. */
  static List<Bytes> encode(List<Mutation> wanted) {
    List<Bytes> records = new ArrayList<>();
    int from = 0;
    while (from < wanted.size()) {
      int to = from;
      for (int bytes = 0; to < wanted.size() && bytes < RECORD_BYTES_MAX; to++) {
        bytes += wanted.get(to).bytes();
      }
      records.add(record(wanted.subList(from, to)));
      from = to;
    }
    return records;
  }

  /** A version byte, their number, and of each the key and the value behind their lengths. */
  private static Bytes record(List<Mutation> wanted) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      out.writeInt(wanted.size());
      for (Mutation mutation : wanted) {
        out.writeInt(mutation.key().length());
        out.write(mutation.key().unsafeArray());
        out.writeInt(mutation.value().length());
        out.write(mutation.value().unsafeArray());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(bytes.toByteArray());
  }

  private static List<Mutation> decode(Bytes record) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(record.unsafeArray()))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new InvalidRequestException(
            ErrorCode.CORRUPT_DATA,
            "a record of keys that change hands has format version " + version);
      }
      int count = in.readInt();
      List<Mutation> wanted = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        Bytes key = Bytes.wrap(in.readNBytes(in.readInt()));
        wanted.add(new Mutation(Kind.INSERT, key, Bytes.wrap(in.readNBytes(in.readInt()))));
      }
      return wanted;
    } catch (IOException e) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA, "a record of keys that change hands ends too early", e);
    }
  }

  static InvalidRequestException notDeleted(Bytes key) {
    return new InvalidRequestException(ErrorCode.KEY_EXISTS, "key " + key + " exists", key);
  }

  /** Writes what shares want; fails with {@link ErrorCode#KEY_EXISTS} if a key is not free. */
  CompletableFuture<Void> settle(List<Integer> shares) {
    CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    for (int share : shares) {
      settled = settled.thenCompose(before -> settle(share, 0));
    }
    return settled;
  }

  private CompletableFuture<Void> settle(int share, int index) {
    Bytes key = writes.state().taken(share, index);
    return step(0, backoff -> writes.read(List.of(key), backoff))
        .thenCompose(
            found -> {
              Bytes record = found.get(key);
              if (record == null) {
                return remove(share, index);
              }
              // One that is empty was removed by a commit that has not come to its end.
              return (record.isEmpty()
                      ? CompletableFuture.<Void>completedFuture(null)
                      : write(share, index, decode(record)))
                  .thenCompose(written -> settle(share, index + 1));
            });
  }

  private CompletableFuture<Void> write(int share, int index, List<Mutation> wanted) {
    List<Bytes> keys = wanted.stream().map(Mutation::key).toList();
    long bytes = wanted.stream().mapToLong(Mutation::bytes).sum();
    return step(
        bytes,
        backoff ->
            writes
                .read(keys, backoff)
                .thenCompose(
                    found -> {
                      requireWritten(keys, found);
                      return writes.flush(
                          wanted, DistributedState.closingGeneration(share, index + 1), backoff);
                    }));
  }

  /** A key that nobody has deleted has no write of the transaction, or one without a change. */
  private static void requireWritten(List<Bytes> keys, Map<Bytes, Bytes> found) {
    for (Bytes key : keys) {
      if (!found.containsKey(key)) {
        throw notDeleted(key);
      }
    }
  }

  /** The first record goes last, since by it others see that there is something to do. */
  private CompletableFuture<Void> remove(int share, int count) {
    List<Mutation> others = new ArrayList<>();
    for (int index = 1; index < count; index++) {
      others.add(new Mutation(Kind.DELETE, writes.state().taken(share, index), Bytes.EMPTY));
    }
    Mutation first = new Mutation(Kind.DELETE, writes.state().taken(share, 0), Bytes.EMPTY);
    long generation = DistributedState.generation(share, Integer.MAX_VALUE);
    return step(0, backoff -> writes.flush(others, generation, backoff))
        .thenCompose(
            removed -> step(0, backoff -> writes.flush(List.of(first), generation, backoff)));
  }

  private <T> CompletableFuture<T> step(long bytes, Function<Backoff, CompletableFuture<T>> body) {
    return writes.calls().batchWrite(bytes, body);
  }
}
