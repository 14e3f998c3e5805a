package io.arrowraft.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.EntryType;
import io.arrowraft.raft.core.HardState;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.core.RaftNode;
import io.arrowraft.raft.core.RaftOptions;
import io.arrowraft.raft.core.Ready;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.log.StoredEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which writes are synced, and that entries for lagging peers are read without blocking the
 * loop.
 */
class GroupLogTest {
  private static final long PEER = 3;
  private static final int ALL = 1 << 20;

  private final FakeLoop.Schedule schedule = new FakeLoop.Schedule();
  private final FakeLoop loop = schedule.newLoop("group");
  private final SlowStore store = new SlowStore();
  private final List<Long> notified = new ArrayList<>();
  private GroupLog log;

  @BeforeEach
  void open() {
    log =
        new GroupLog(
            GroupStart.restart(1, 1, Membership.EMPTY, 5, 5),
            store,
            1 << 20,
            (peer, indexMin) -> Optional.empty(),
            new GroupLog.FetchCallback(loop, notified::add));
  }

  @Test
  void fetchesEntriesOnceAndNotifiesOnCompletion() {
    assertThat(log.fetch(PEER, 7, ALL)).isFalse();
    assertThat(log.fetch(PEER, 7, ALL)).as("still being read").isFalse();
    assertThat(store.fetches).hasSize(1);
    store.completeFetches();
    schedule.runQueued();

    assertThat(notified).containsExactly(PEER);
    assertThat(log.fetch(PEER, 7, ALL)).isTrue();
    store.failOnSyncRead = true;
    assertThat(log.entries(7, 9, ALL)).containsExactly(entry(7), entry(8));
    assertThat(log.term(6)).as("term of the preceding entry").isEqualTo(5);
    assertThat(log.term(8)).isEqualTo(5);
  }

  @Test
  void doesNotFetchCachedEntries() {
    assertThat(log.fetch(PEER, 11, ALL)).isTrue();
    assertThat(store.fetches).isEmpty();
  }

  @Test
  void cachesFetchedEntriesSeparatelyForEachPeer() {
    log.fetch(PEER, 7, ALL);
    log.fetch(4, 9, ALL);
    store.completeFetches();
    schedule.runQueued();

    assertThat(notified).containsExactly(PEER, 4L);
    assertThat(log.fetch(PEER, 7, ALL)).isTrue();
    assertThat(log.fetch(4, 9, ALL)).isTrue();
  }

  @Test
  void evictsFetchedEntriesAfterTwentyIdleTicks() {
    log.fetch(PEER, 7, ALL);
    store.completeFetches();
    schedule.runQueued();
    for (int i = 0; i < 21; i++) {
      log.trim();
    }

    assertThat(log.fetch(PEER, 7, ALL)).isFalse();
  }

  @Test
  void throwsOnLoopWhenFetchFails() {
    log.fetch(PEER, 7, ALL);
    store.fail(new IllegalStateException("damaged"));

    assertThatThrownBy(schedule::runQueued).hasMessage("damaged");
  }

  @Test
  void ignoresFetchFailureForCompactedEntries() {
    log.fetch(PEER, 7, ALL);
    log.compact(8);
    store.fail(new IllegalStateException("missing"));
    schedule.runQueued();

    assertThat(notified).isEmpty();
    assertThat(log.fetch(PEER, 9, ALL)).as("starts a new fetch").isFalse();
  }

  @Test
  void syncsTermAndVoteBeforeResponding() {
    RaftNode node = new RaftNode(RaftOptions.defaults(1).withApplied(10), log, new Random(1));
    node.step(new Message.VoteRequest(2, 1, 6, 10, 5, false));
    Ready vote = node.ready();
    assertThat(vote.entries()).isEmpty();
    assertThat(vote.messagesAfterPersist())
        .singleElement()
        .isInstanceOf(Message.VoteResponse.class);

    LogWrite write = log.write(vote, () -> {});

    assertThat(write.state().hardState()).isEqualTo(new HardState(6, 2, 10));
    assertThat(write.sync()).isTrue();
  }

  /**
   * A Raft message can create a replica of a split's new region before the split is applied
   * locally, and that replica can vote. Applying the split must not discard the vote.
   */
  @Test
  void bootstrapKeepsVoteCastByExistingReplica() {
    GroupLog child =
        new GroupLog(
            GroupStart.bootstrap(1, 1, Membership.ofVoters(1, 2, 3)),
            store,
            1 << 20,
            (peer, indexMin) -> Optional.empty(),
            new GroupLog.FetchCallback(loop, notified::add));

    assertThat(child.initialState().hardState()).isEqualTo(new HardState(5, 1, 10));
    assertThat(child.lastIndex()).isEqualTo(10);
  }

  private static Entry entry(long index) {
    return new Entry(5, index, EntryType.NORMAL, new byte[] {(byte) index});
  }

  /**
   * A log store with the entries 6 to 10, whose asynchronous reads the test completes explicitly.
   */
  private static final class SlowStore implements LogStore {
    private record PendingFetch(long low, long high, CompletableFuture<StoredEntries> result) {}

    private final List<PendingFetch> fetches = new ArrayList<>();
    private boolean failOnSyncRead;

    void completeFetches() {
      for (PendingFetch each : fetches) {
        each.result().complete(new StoredEntries(5, run(each.low(), each.high())));
      }
    }

    void fail(RuntimeException failure) {
      fetches.forEach(each -> each.result().completeExceptionally(failure));
    }

    private static List<Entry> run(long low, long high) {
      List<Entry> run = new ArrayList<>();
      for (long index = low; index < high; index++) {
        run.add(entry(index));
      }
      return run;
    }

    @Override
    public void submit(LogWrite write) {}

    @Override
    public Optional<GroupLogState> load(long groupId) {
      return Optional.of(new GroupLogState(new HardState(5, 1, 10), 5, 5, 10));
    }

    @Override
    public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
      assertThat(failOnSyncRead).as("synchronous read on the loop").isFalse();
      return run(low, high);
    }

    @Override
    public CompletableFuture<StoredEntries> fetch(
        long groupId, long low, long high, long bytesMax, boolean withPrevious) {
      CompletableFuture<StoredEntries> result = new CompletableFuture<>();
      fetches.add(new PendingFetch(low, high, result));
      return result;
    }

    @Override
    public List<Long> groups() {
      return List.of(1L);
    }
  }
}
