package io.arrowraft.embedded.fuzz;

import java.util.List;

/**
 * Builds, mutates and sends the requests of one protocol.
 *
 * @param <T> an immutable request
 */
interface Protocol<T> {
  /**
   * Parses a seed's request from {@code messages}, in which the variables have already been
   * expanded.
   */
  T parse(Seed seed, List<String> messages);

  /** Returns all single-field mutations for requests with the same structure as {@code valid}. */
  List<RequestMutation<T>> mutations(T valid);

  /** Sends the request and waits for its result. */
  FuzzResult send(Seed seed, String address, T request, boolean mutated);
}
