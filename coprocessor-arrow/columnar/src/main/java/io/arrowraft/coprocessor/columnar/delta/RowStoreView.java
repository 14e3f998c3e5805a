package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.keys.Bytes;
import java.util.Optional;
import java.util.function.Function;

/**
 * The rows as one read sees them, for the changes that a delta cannot answer for.
 *
 * @param appliedIndex the region's last entry in the read's view
 * @param lookup the value of a key at the timestamp, if it has one
 */
public record RowStoreView(
    long readTs, long appliedIndex, Function<Bytes, Optional<Bytes>> lookup) {
  Optional<Bytes> valueOf(Bytes key, Change newest) {
    if (!newest.answers(readTs, appliedIndex)) {
      return lookup.apply(key);
    }
    return newest.kind() == Change.Kind.PUT ? Optional.of(newest.value()) : Optional.empty();
  }
}
