package io.arrowraft.server.replica;

import io.arrowraft.server.region.RequestTimes;
import java.util.concurrent.CompletableFuture;

/**
 * An in-flight command, with the future that receives its outcome.
 *
 * @param times stage times of the originating request
 */
public record Proposal(CompletableFuture<EntryOutcome> done, RequestTimes times) {
  /** Returns a proposal whose outcome no caller waits for. */
  public static Proposal unwatched() {
    return new Proposal(new CompletableFuture<>(), RequestTimes.UNWATCHED);
  }
}
