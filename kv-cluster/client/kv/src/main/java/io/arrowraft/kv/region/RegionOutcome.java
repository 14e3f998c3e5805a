package io.arrowraft.kv.region;

import java.util.function.Function;

/**
 * The non-exceptional result of a request to one region: either a response, or a notice that the
 * cached route is stale.
 */
public sealed interface RegionOutcome<R> {
  /** The region returned a response. */
  record Success<R>(R response) implements RegionOutcome<R> {}

  /** The caller's view of the region is stale; it must look up its keys again and retry. */
  record Moved<R>(String reason) implements RegionOutcome<R> {}

  /** Applies a function to the response, if there is one. */
  default <T> RegionOutcome<T> map(Function<? super R, ? extends T> change) {
    return this instanceof Success<R> success
        ? new Success<>(change.apply(success.response()))
        : new Moved<>(((Moved<R>) this).reason());
  }
}
