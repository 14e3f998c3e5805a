package io.arrowraft.pd.operator;

import java.util.HashMap;
import java.util.Map;

/** The expected change in each store's leaders and regions once the running operators complete. */
public final class Influence {

  /** The expected change for one store. Sizes are in MiB. */
  public record OfStore(int leaders, long leaderMib, int regions, long regionMib) {
    static final OfStore NONE = new OfStore(0, 0, 0, 0);

    OfStore plus(int moreLeaders, int moreRegions, long mib) {
      return new OfStore(
          leaders + moreLeaders,
          leaderMib + moreLeaders * mib,
          regions + moreRegions,
          regionMib + moreRegions * mib);
    }
  }

  private final Map<Long, OfStore> stores = new HashMap<>();

  /** Records that a store will gain or lose the leadership of a region. */
  public void leader(long store, int more, long mib) {
    stores.put(store, of(store).plus(more, 0, mib));
  }

  /** Records that a store will gain or lose a peer. */
  public void region(long store, int more, long mib) {
    stores.put(store, of(store).plus(0, more, mib));
  }

  public OfStore of(long store) {
    return stores.getOrDefault(store, OfStore.NONE);
  }
}
