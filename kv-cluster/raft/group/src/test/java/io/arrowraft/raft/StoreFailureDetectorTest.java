package io.arrowraft.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StoreFailureDetectorTest {
  private static final long SELF = 1;
  private static final long OTHER = 2;
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final FakeLoop.Schedule schedule = new FakeLoop.Schedule();
  private final List<RaftEnvelope> sent = new ArrayList<>();
  private final List<Long> suspected = new ArrayList<>();
  private final StoreFailureDetector beats =
      new StoreFailureDetector(
          new StoreFailureDetector.Beat(SELF, 7, INTERVAL, TIMEOUT),
          schedule.newLoop("loop"),
          new RecordingTransport(),
          suspected::add);

  StoreFailureDetectorTest() {
    beats.start();
    beats.watch(List.of(OTHER));
  }

  @Test
  void doesNotSuspectResponsiveStore() {
    for (int i = 0; i < 20; i++) {
      schedule.advance(INTERVAL);
      receiveBeat(9);
    }

    assertThat(suspected).isEmpty();
    assertThat(sent).hasSize(20);
  }

  @Test
  void suspectsUnresponsiveStoreAfterTimeout() {
    schedule.advance(TIMEOUT);
    assertThat(suspected).isEmpty();

    schedule.advance(INTERVAL);
    assertThat(suspected).containsExactly(OTHER);
  }

  @Test
  void suspectsRestartedStoreImmediately() {
    receiveBeat(9);
    receiveBeat(10);
    schedule.runQueued();

    assertThat(suspected).containsExactly(OTHER);
  }

  @Test
  void doesNotSuspectOtherStoresAfterLocalPause() {
    receiveBeat(9);
    schedule.advance(INTERVAL);

    schedule.pause(TIMEOUT.multipliedBy(3));
    // The overdue heartbeat timer fires before the heartbeats that arrived during the pause are
    // processed.
    schedule.advance(Duration.ZERO);
    receiveBeat(9);
    schedule.advance(INTERVAL);

    assertThat(suspected).isEmpty();
  }

  private void receiveBeat(long incarnation) {
    beats.receive(
        new RaftEnvelope(
            StoreFailureDetector.GROUP_ID,
            OTHER,
            SELF,
            new Message.HeartbeatRequest(OTHER, SELF, incarnation, 0, 1),
            Bytes.EMPTY));
  }

  private final class RecordingTransport implements PeerTransport {
    @Override
    public void send(RaftEnvelope envelope) {
      sent.add(envelope);
    }

    @Override
    public void sendSnapshot(
        RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered) {
      delivered.accept(false);
    }
  }
}
