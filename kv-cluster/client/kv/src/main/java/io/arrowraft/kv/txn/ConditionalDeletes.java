package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.KeyChange.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Resolves {@link Kind#DELETE_SAME} changes by reading their keys. */
final class ConditionalDeletes {
  private ConditionalDeletes() {}

  /**
   * Passes {@code changes} to {@code write}, with each conditional delete either converted to a
   * delete or dropped. If there is none, {@code write} runs immediately.
   */
  static CompletableFuture<Void> resolve(
      List<KeyChange> changes,
      Function<Collection<Bytes>, CompletableFuture<Map<Bytes, Bytes>>> read,
      Function<List<KeyChange>, CompletableFuture<Void>> write) {
    List<Bytes> conditional = new ArrayList<>();
    for (KeyChange change : changes) {
      if (change.kind() == Kind.DELETE_SAME) {
        conditional.add(change.key());
      }
    }
    return conditional.isEmpty()
        ? write.apply(changes)
        : read.apply(conditional).thenCompose(found -> write.apply(resolved(changes, found)));
  }

  private static List<KeyChange> resolved(List<KeyChange> changes, Map<Bytes, Bytes> found) {
    List<KeyChange> resolved = new ArrayList<>(changes.size());
    for (KeyChange change : changes) {
      if (change.kind() != Kind.DELETE_SAME) {
        resolved.add(change);
      } else if (change.value().equals(found.get(change.key()))) {
        resolved.add(new KeyChange(Kind.DELETE, change.key(), Bytes.EMPTY));
      }
    }
    return resolved;
  }
}
