package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.Mutation.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Passes commit conditions ({@link CommitFence#guard}) from the tasks of a distributed transaction
 * to the process that commits it. Each guard is the suffix of a locked key among the transaction's
 * own records, so it needs no cleanup. Confined to the client's loop.
 */
record CommitGuards(FlushedWrites writes) {
  /**
   * Records commit conditions as locked keys. Idempotent, because all tasks write them with the
   * same flush generation.
   */
  CompletableFuture<Void> record(List<Bytes> guards, Backoff backoff) {
    return writes.flush(
        guards.stream()
            .sorted()
            .map(guard -> new Mutation(Kind.LOCK, keyOf(guard), Bytes.EMPTY))
            .toList(),
        1,
        backoff);
  }

  private Bytes keyOf(Bytes guard) {
    byte[] prefix = writes.state().guards().start().unsafeArray();
    return Bytes.wrap(
        ByteBuffer.allocate(prefix.length + guard.length())
            .put(prefix)
            .put(guard.unsafeArray())
            .array());
  }

  /** Loads all recorded commit conditions and converts each to a {@code CommitFence}. */
  CompletableFuture<Fences> load(Function<Bytes, CommitFence> decode, Backoff backoff) {
    KeyRange range = writes.state().guards();
    Fences fences = new Fences();
    return new RangeLocks(writes.calls(), writes.resolver(), writes.state().startTs())
        .forEach(
            range.start(),
            range.end(),
            lock -> {
              byte[] key = lock.getKey().toByteArray();
              Bytes guard = Bytes.wrap(Arrays.copyOfRange(key, range.start().length(), key.length));
              fences.of(guard, CommitFence.class, () -> decode.apply(guard));
            },
            backoff)
        .thenApply(scanned -> fences);
  }
}
