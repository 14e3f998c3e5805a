package io.arrowraft.pd.rebuild;

import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pd.StateCopy;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds the copy of the state that the leader sends to the stores, and refreshes it. */
public final class StateCopyCache {
  private static final Logger LOG = LoggerFactory.getLogger(StateCopyCache.class);

  /**
   * Safe points change often, and every new copy costs each store a synced write. They are
   * therefore copied only at this interval, while settings and stores are copied when they change.
   */
  private static final long AGE_MAX_NANOS = Duration.ofSeconds(10).toNanos();

  private final PdState state;
  private final TimeSource time;
  private final Supplier<CompletableFuture<Long>> timestamps;

  private StateCopy copy = StateCopy.getDefaultInstance();
  private List<Store> stores = List.of();
  private long settingsRevision;
  private long checkedAtNanos;
  private boolean refreshing;

  /**
   * Creates an empty cache.
   *
   * @param timestamps allocates the versions, which are thus ordered across leaders and generations
   */
  public StateCopyCache(
      PdState state, TimeSource time, Supplier<CompletableFuture<Long>> timestamps) {
    this.state = state;
    this.time = time;
    this.timestamps = timestamps;
  }

  /** Returns the current copy if it is newer than the version that a store has. */
  public Optional<StateCopy> newerThan(long version) {
    boolean outdated = version > copy.getVersion();
    if (!refreshing && (outdated || mayHaveChanged())) {
      refreshing = true;
      timestamps
          .get()
          .whenComplete(
              (now, failure) -> {
                refreshing = false;
                if (failure == null) {
                  refresh(now, outdated);
                } else {
                  LOG.debug("Failed to allocate a version for the copy of the state", failure);
                }
              });
    }
    return copy.getVersion() > version ? Optional.of(copy) : Optional.empty();
  }

  private boolean mayHaveChanged() {
    return time.nanos() - checkedAtNanos > AGE_MAX_NANOS
        || settingsRevision != state.settings().revision()
        || !stores.equals(List.copyOf(state.stores()));
  }

  private void refresh(long now, boolean outdated) {
    checkedAtNanos = time.nanos();
    settingsRevision = state.settings().revision();
    stores = List.copyOf(state.stores());
    StateCopy current = StateCopies.of(state, copy.getVersion());
    if (outdated || !current.equals(copy)) {
      copy = current.toBuilder().setVersion(now).build();
    }
  }
}
