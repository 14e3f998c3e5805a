package io.arrowraft.client;

import java.util.List;
import java.util.Optional;

/**
 * One page of a {@link Scan}.
 *
 * @param <T> the type of the items
 * @param items the items, in scan order
 * @param next the URL-safe token that {@link Scan#page(int, String)} takes to return the next page;
 *     empty on the last page. It contains key values and is not encrypted
 */
public record Page<T>(List<T> items, Optional<String> next) {
  /** Copies the items. */
  public Page {
    items = List.copyOf(items);
  }
}
