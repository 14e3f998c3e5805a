package io.arrowraft.raft.grpc;

import java.util.concurrent.CompletionStage;

/**
 * Resolves a store ID to the address at which the store receives Raft messages. Called from any
 * thread; must not block.
 */
@FunctionalInterface
public interface RaftAddressResolver {
  /** Returns the store's {@code host:port}. The stage fails if the store is unknown. */
  CompletionStage<String> addressOf(long storeId);
}
