package io.arrowraft.raft;

import io.arrowraft.raft.core.RaftOptions;
import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.util.Objects;

/**
 * Configuration of a Raft group.
 *
 * @param tickInterval the minimum interval between calls to {@link RaftGroup#tick}
 * @param raft timeouts in ticks and size limits; the peer ID and applied index are overridden for
 *     each group
 * @param leaseDuration how long a lease lasts, measured from when the acknowledged heartbeat round
 *     was sent. Shorter than the period for which followers withhold their votes, to allow for
 *     clock drift
 * @param readTicksMax the read timeout, in ticks
 * @param proposalsMax maximum number of unapplied proposals per group
 * @param entryBytesMax maximum size of a proposal
 * @param cacheBytesMax maximum size of the recent entries cached per group
 * @param writesInFlightMax number of pending log writes at which a group stalls
 * @param hibernateAfterTicks number of idle ticks after which a group hibernates; 0 disables
 *     hibernation
 */
public record RaftGroupConfig(
    Duration tickInterval,
    RaftOptions raft,
    Duration leaseDuration,
    int readTicksMax,
    int proposalsMax,
    int entryBytesMax,
    long cacheBytesMax,
    int writesInFlightMax,
    int hibernateAfterTicks) {
  public RaftGroupConfig {
    Objects.requireNonNull(raft, "raft");
    Duration electionTimeoutMin = tickInterval.multipliedBy(raft.electionTicks() - 1L);
    if (tickInterval.isZero() || tickInterval.isNegative()) {
      throw new IllegalArgumentException(
          "tickInterval must be positive: " + Durations.format(tickInterval));
    }
    if (leaseDuration.isNegative() || leaseDuration.compareTo(electionTimeoutMin) >= 0) {
      throw new IllegalArgumentException(
          "leaseDuration must be shorter than the minimum election timeout: "
              + Durations.format(leaseDuration)
              + " is not shorter than "
              + Durations.format(electionTimeoutMin));
    }
    if (readTicksMax < 1
        || proposalsMax < 1
        || entryBytesMax < 1
        || cacheBytesMax < 0
        || writesInFlightMax < 1
        || hibernateAfterTicks < 0) {
      throw new IllegalArgumentException("A Raft group limit is out of range");
    }
  }

  /**
   * Returns the defaults: an election timeout of 1 to 2 s, heartbeats every 200 ms and a lease of
   * 720 ms.
   */
  public static RaftGroupConfig defaults() {
    return withTicks(Duration.ofMillis(100), 10, 2);
  }

  /**
   * Returns the defaults with the given timing. The lease is four fifths of the period for which
   * followers withhold their votes.
   */
  public static RaftGroupConfig withTicks(
      Duration tickInterval, int electionTicks, int heartbeatTicks) {
    RaftOptions raft = RaftOptions.defaults(1).withTicks(electionTicks, heartbeatTicks);
    Duration lease = tickInterval.multipliedBy(electionTicks - 1L).multipliedBy(4).dividedBy(5);
    return new RaftGroupConfig(
        tickInterval, raft, lease, 2 * electionTicks, 4096, 8 << 20, 1 << 20, 64, 0);
  }

  /**
   * Returns the defaults with the given tick and election timing. The lease keeps its default
   * duration, because its safety depends on the followers' election timeout, which may be
   * configured differently from the leader's.
   *
   * @throws IllegalArgumentException if {@link #isSafeElection} returns false for this timing
   */
  public static RaftGroupConfig withElection(
      Duration tickInterval, int electionTicks, int heartbeatTicks) {
    if (!isSafeElection(tickInterval, electionTicks)) {
      throw new IllegalArgumentException(
          "An election timeout of %d ticks of %s is shorter than the default."
              .formatted(electionTicks, Durations.format(tickInterval)));
    }
    return withTicks(tickInterval, electionTicks, heartbeatTicks)
        .withLease(defaults().leaseDuration());
  }

  /**
   * Returns whether a follower with this timing withholds its vote for at least as long as with the
   * defaults.
   */
  public static boolean isSafeElection(Duration tickInterval, int electionTicks) {
    RaftGroupConfig defaults = defaults();
    Duration required = defaults.tickInterval().multipliedBy(defaults.raft().electionTicks() - 1L);
    return tickInterval.multipliedBy(electionTicks - 1L).compareTo(required) >= 0;
  }

  public RaftGroupConfig withRaft(RaftOptions options) {
    return new RaftGroupConfig(
        tickInterval,
        options,
        leaseDuration,
        readTicksMax,
        proposalsMax,
        entryBytesMax,
        cacheBytesMax,
        writesInFlightMax,
        hibernateAfterTicks);
  }

  /** Returns a copy with {@link RaftOptions#lazyCommitNotice} set. */
  public RaftGroupConfig withLazyCommitNotice(boolean lazy) {
    return withRaft(raft.withLazyCommitNotice(lazy));
  }

  /** Returns a copy with the given lease duration. Zero disables leases. */
  public RaftGroupConfig withLease(Duration duration) {
    return new RaftGroupConfig(
        tickInterval,
        raft,
        duration,
        readTicksMax,
        proposalsMax,
        entryBytesMax,
        cacheBytesMax,
        writesInFlightMax,
        hibernateAfterTicks);
  }

  public RaftGroupConfig withProposals(int count, int bytes) {
    return new RaftGroupConfig(
        tickInterval,
        raft,
        leaseDuration,
        readTicksMax,
        count,
        bytes,
        cacheBytesMax,
        writesInFlightMax,
        hibernateAfterTicks);
  }

  /**
   * Returns a copy in which idle groups hibernate after the given number of ticks. The caller must
   * monitor the stores of hibernating groups for failures ({@link StoreFailureDetector}). A
   * hibernating leader does not renew its lease.
   */
  public RaftGroupConfig withHibernation(int ticks) {
    return new RaftGroupConfig(
        tickInterval,
        raft,
        leaseDuration,
        readTicksMax,
        proposalsMax,
        entryBytesMax,
        cacheBytesMax,
        writesInFlightMax,
        ticks);
  }
}
