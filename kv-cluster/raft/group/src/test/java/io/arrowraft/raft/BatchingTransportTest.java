package io.arrowraft.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.transport.BatchingTransport;
import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class BatchingTransportTest {
  private final List<List<RaftEnvelope>> batches = new ArrayList<>();
  private final PeerTransport transport =
      new PeerTransport() {
        @Override
        public void send(RaftEnvelope envelope) {
          sendAll(List.of(envelope));
        }

        @Override
        public void sendAll(List<RaftEnvelope> envelopes) {
          batches.add(List.copyOf(envelopes));
        }

        @Override
        public void sendSnapshot(
            RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered) {
          delivered.accept(false);
        }
      };

  @Test
  void batchesMessagesFromQueuedTasksInOrder() {
    FakeLoop.Schedule schedule = new FakeLoop.Schedule();
    FakeLoop loop = schedule.newLoop("loop");
    PeerTransport batching = BatchingTransport.of(loop, transport);
    loop.execute(() -> batching.send(envelope(1)));
    loop.execute(() -> batching.send(envelope(2)));
    schedule.runQueued();
    assertThat(batches).containsExactly(List.of(envelope(1), envelope(2)));

    loop.execute(() -> batching.send(envelope(3)));
    schedule.runQueued();
    assertThat(batches).hasSize(2);
  }

  @Test
  void flushesAcknowledgementsAfterEachLogBatch() {
    Batches logs = new Batches();
    PeerTransport batching = BatchingTransport.of(logs, transport);
    batching.send(envelope(1));
    batching.send(envelope(2));
    assertThat(batches).isEmpty();
    logs.hook.run();
    logs.hook.run();
    assertThat(batches).containsExactly(List.of(envelope(1), envelope(2)));
  }

  private static RaftEnvelope envelope(long round) {
    return new RaftEnvelope(7, 1, 2, new Message.HeartbeatResponse(11, 12, 6, round), Bytes.EMPTY);
  }

  private static final class Batches implements LogStore {
    private Runnable hook = () -> {};

    @Override
    public void submit(LogWrite write) {
      throw new UnsupportedOperationException("This log store does not support writes");
    }

    @Override
    public boolean afterEachBatch(Runnable afterBatch) {
      hook = afterBatch;
      return true;
    }

    @Override
    public Optional<GroupLogState> load(long groupId) {
      return Optional.empty();
    }

    @Override
    public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
      return List.of();
    }

    @Override
    public List<Long> groups() {
      return List.of();
    }
  }
}
