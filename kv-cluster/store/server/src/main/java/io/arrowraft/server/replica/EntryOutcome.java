package io.arrowraft.server.replica;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.region.RegionErrorException;
import java.util.List;
import java.util.Optional;

/**
 * Result of applying one entry.
 *
 * @param rejection the reason the entry was rejected; empty if it took effect
 * @param parts the regions that the entry created or changed, in key order; empty if it changed
 *     only data
 */
public record EntryOutcome(
    long index, long term, Optional<RegionErrorException> rejection, List<Region> parts) {
  public EntryOutcome {
    parts = List.copyOf(parts);
  }

  static EntryOutcome done(long index, long term) {
    return new EntryOutcome(index, term, Optional.empty(), List.of());
  }

  static EntryOutcome rejected(long index, long term, RegionErrorException why) {
    return new EntryOutcome(index, term, Optional.of(why), List.of());
  }
}
