package io.arrowraft.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.raft.core.RaftRole;
import io.arrowraft.raft.core.Ready;
import io.arrowraft.runtime.TimeSource;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that a lease expires by time alone, because a paused leader receives no message that would
 * revoke it.
 */
class LeaseRoundsTest {
  private static final long TERM = 5;
  private static final long DURATION = 900;

  private final Clock clock = new Clock();
  private final LeaderLease lease = new LeaderLease(clock);
  private final LeaseRounds rounds = new LeaseRounds(lease, DURATION);

  /** A manually advanced clock. */
  private static final class Clock implements TimeSource {
    private long now;

    @Override
    public long nanos() {
      return now;
    }

    @Override
    public long wallMillis() {
      return 0;
    }
  }

  @Test
  void measuresLeaseFromWhenHeartbeatRoundWasSent() {
    rounds.onReady(leader(1, 0), 100);
    rounds.onAppliedInTerm(TERM);
    clock.now = 800;
    rounds.onReady(leader(0, 1), clock.now);
    clock.now = 100 + DURATION - 1;
    assertThat(lease.term()).isEqualTo(TERM);
    assertThat(lease.remainingNanos()).isEqualTo(1);
    clock.now = 100 + DURATION;
    assertThat(lease.term()).isZero();
    assertThat(lease.remainingNanos()).isZero();
  }

  @Test
  void laterRoundExtendsLeaseAndEarlierRoundDoesNotShortenIt() {
    rounds.onAppliedInTerm(TERM);
    rounds.onReady(leader(1, 0), 100);
    rounds.onReady(leader(2, 0), 500);
    rounds.onReady(leader(0, 2), 600);
    rounds.onAppliedInTerm(TERM);
    rounds.onReady(leader(0, 1), 700);
    clock.now = 500 + DURATION - 1;
    assertThat(lease.term()).isEqualTo(TERM);
  }

  @Test
  void grantsNoLeaseUntilEntryOfCurrentTermIsApplied() {
    rounds.onReady(leader(1, 0), 100);
    rounds.onReady(leader(0, 1), 200);
    clock.now = 200;
    assertThat(lease.term()).isZero();
    rounds.onAppliedInTerm(TERM);
    assertThat(lease.term()).isEqualTo(TERM);
  }

  @Test
  void ignoresRoundSentInEarlierTerm() {
    rounds.onReady(leader(1, 0), 100);
    rounds.onReady(ready(RaftRole.LEADER, TERM + 1, 0, 1), 200);
    rounds.onAppliedInTerm(TERM + 1);
    clock.now = 200;
    assertThat(lease.term()).isZero();
  }

  private static Ready leader(long started, long acknowledged) {
    return ready(RaftRole.LEADER, TERM, started, acknowledged);
  }

  private static Ready ready(RaftRole role, long term, long started, long acknowledged) {
    return new Ready(
        role,
        1,
        term,
        Optional.empty(),
        List.of(),
        Optional.empty(),
        List.of(),
        List.of(),
        Optional.empty(),
        false,
        List.of(),
        List.of(),
        started,
        acknowledged);
  }
}
