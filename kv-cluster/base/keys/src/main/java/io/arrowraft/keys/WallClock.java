package io.arrowraft.keys;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The relation between the placement driver's clock and its timestamps. Every conversion of a
 * user's time to a timestamp goes through {@link #timestampAt}.
 *
 * <p>A new leader continues above all timestamps that its predecessor may have issued. Its
 * timestamps are then ahead of the clock for a few seconds, or for minutes after a rebuild. A
 * commit that was acknowledged in such a period has the timestamp of a later time.
 *
 * @param leads the periods in which timestamps were ahead of the clock, disjoint and in order
 */
public record WallClock(List<Lead> leads) {
  /** A clock that timestamps have never been ahead of. */
  public static final WallClock EXACT = new WallClock(List.of());

  /** Beyond this number of periods, the two closest ones are joined. */
  private static final int LEADS_MAX = 256;

  /** A period in milliseconds since the epoch, including both ends. */
  public record Lead(long fromMillis, long toMillis) {}

  public WallClock {
    leads = List.copyOf(leads);
  }

  /**
   * Returns the timestamp that covers every commit acknowledged up to the end of a millisecond.
   *
   * @throws IllegalArgumentException if timestamps were ahead of the clock at that time
   */
  public Timestamp timestampAt(long millis) {
    Optional<Lead> lead = leadAt(millis);
    if (lead.isPresent()) {
      throw new IllegalArgumentException(
          ("The time %s cannot be converted to a timestamp: from %s to %s, the cluster's timestamps"
                  + " run ahead of its clock, because the placement driver changed its leader or"
                  + " was rebuilt, or its clock was set back. Use a time outside that period, or a"
                  + " cluster timestamp.")
              .formatted(
                  Instant.ofEpochMilli(millis),
                  Instant.ofEpochMilli(lead.get().fromMillis()),
                  Instant.ofEpochMilli(lead.get().toMillis())));
    }
    long newest = Timestamps.physicalMillis(Long.MAX_VALUE);
    return new Timestamp(Timestamps.lastOf(Math.min(newest, Math.max(0, millis))));
  }

  /** Returns the earliest time, in milliseconds, at which a timestamp can have been issued. */
  public long earliestTimeOf(Timestamp timestamp) {
    long millis = timestamp.physicalMillis();
    return leadAt(millis).map(Lead::fromMillis).orElse(millis);
  }

  /** Returns the period that contains a time. */
  public Optional<Lead> leadAt(long millis) {
    return leads.stream()
        .filter(lead -> lead.fromMillis() <= millis && millis <= lead.toMillis())
        .findFirst();
  }

  /** Adds periods, which may overlap the known ones. */
  public WallClock with(List<Lead> added) {
    List<Lead> all = new ArrayList<>(leads);
    all.addAll(added);
    all.sort(Comparator.comparingLong(Lead::fromMillis));
    while (all.size() > 1) {
      int closest = 1;
      for (int i = 2; i < all.size(); i++) {
        closest = distance(all, i) < distance(all, closest) ? i : closest;
      }
      if (distance(all, closest) > 0 && all.size() <= LEADS_MAX) {
        break;
      }
      Lead later = all.remove(closest);
      Lead earlier = all.get(closest - 1);
      all.set(
          closest - 1,
          new Lead(earlier.fromMillis(), Math.max(earlier.toMillis(), later.toMillis())));
    }
    return new WallClock(all);
  }

  private static long distance(List<Lead> sorted, int index) {
    return sorted.get(index).fromMillis() - sorted.get(index - 1).toMillis();
  }

  /** Forgets the periods that ended before a timestamp. */
  public WallClock since(Timestamp oldest) {
    return new WallClock(
        leads.stream().filter(lead -> lead.toMillis() >= oldest.physicalMillis()).toList());
  }
}
