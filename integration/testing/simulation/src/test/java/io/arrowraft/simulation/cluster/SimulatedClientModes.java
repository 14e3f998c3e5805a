package io.arrowraft.simulation.cluster;

import io.arrowraft.client.options.CommitModes;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.client.options.ReadPreference;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Commit modes, read preferences and lost-response policies of a cluster's clients. The entries of
 * each list are assigned to clients round-robin. All clients access the same keys.
 */
public record SimulatedClientModes(
    List<CommitModes> commits, List<ReadPreference> reads, List<LostResponsePolicy> lostResponses) {
  private static final int DRAWN = 4;

  public SimulatedClientModes {
    commits = List.copyOf(commits);
    reads = List.copyOf(reads);
    lostResponses = List.copyOf(lostResponses);
  }

  /**
   * Returns identical settings for all clients: leader reads, and either two-phase commit only or,
   * if {@code early}, one-phase and async commit where possible.
   */
  public static SimulatedClientModes uniform(boolean early) {
    return new SimulatedClientModes(
        List.of(early ? CommitModes.early() : CommitModes.twoPhase()),
        List.of(ReadPreference.LEADER),
        List.of(LostResponsePolicy.REPEAT));
  }

  /** Chooses random settings. Some seeds use only leader reads; others use mostly replica reads. */
  static SimulatedClientModes drawn(RandomGenerator random) {
    boolean early = random.nextInt(100) < 60;
    boolean fromReplicas = random.nextInt(100) < 50;
    List<CommitModes> commits = new ArrayList<>();
    List<ReadPreference> reads = new ArrayList<>();
    List<LostResponsePolicy> lostResponses = new ArrayList<>();
    for (int i = 0; i < DRAWN; i++) {
      commits.add(early ? drawnCommits(random) : CommitModes.twoPhase());
      reads.add(fromReplicas ? drawnReads(random) : ReadPreference.LEADER);
      lostResponses.add(
          random.nextBoolean() ? LostResponsePolicy.REPEAT : LostResponsePolicy.SURFACE);
    }
    return new SimulatedClientModes(commits, reads, lostResponses);
  }

  private static CommitModes drawnCommits(RandomGenerator random) {
    CommitModes early = CommitModes.early();
    return switch (random.nextInt(6)) {
      case 0 -> CommitModes.twoPhase();
      case 1 -> only(true, false, early);
      case 2 -> only(false, true, early);
      default -> early;
    };
  }

  private static CommitModes only(boolean onePhase, boolean async, CommitModes limits) {
    return new CommitModes(
        onePhase, async, limits.asyncKeysMax(), limits.asyncKeyBytesMax(), limits.laterAtMost());
  }

  private static ReadPreference drawnReads(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0 -> ReadPreference.LEADER;
      case 1 -> ReadPreference.NEAREST;
      default -> ReadPreference.FOLLOWER;
    };
  }

  <T> T of(List<T> kinds, int client) {
    return kinds.get(client % kinds.size());
  }
}
