package io.arrowraft.server.stream;

import static io.arrowraft.server.apply.RegionFixture.bytes;
import static io.arrowraft.server.apply.RegionFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests change streams. In these tests, each region starts at applied index 5. */
class ChangeStreamTest {
  private static final int LARGE_BUFFER = 1 << 20;
  private static final WriteBatch.Put RECORD =
      new WriteBatch.Put(ColumnFamily.RAW, bytes("r"), bytes("1"));

  private final StreamFixture store = new StreamFixture();
  private int wakeUps;

  private Subscriber subscriber(int bufferBytes) {
    return new Subscriber("test", bufferBytes, () -> wakeUps++);
  }

  /** Subscribes to a region and consumes the initial snapshot. */
  private ChangeStream follow(long regionId, int bufferBytes) {
    ChangeStream stream = store.streams.subscribe(regionId, subscriber(bufferBytes));
    assertThat(drain(stream)).singleElement().asString().startsWith("Snapshot");
    return stream;
  }

  private void write(String... keys) {
    for (String key : keys) {
      store.write(1, put(key, "v"));
    }
  }

  private void resolve(ChangeStream stream, Region region, long timestamp) {
    stream.offer(
        store.applier(1).appliedIndex(), List.of(new StreamEvent.Resolved(region, timestamp)));
  }

  private static List<String> drain(ChangeStream stream) {
    List<String> events = new ArrayList<>();
    for (Optional<StreamEvent> next = stream.poll(); next.isPresent(); next = stream.poll()) {
      events.add(text(next.get()));
    }
    return events;
  }

  private static String text(StreamEvent event) {
    if (event instanceof StreamEvent.Snapshot snapshot) {
      snapshot.data().close();
      return "Snapshot " + snapshot.index();
    } else if (event instanceof StreamEvent.Applied applied) {
      return applied.index()
          + applied.mutations().stream()
              .map(put -> new String(((WriteBatch.Put) put).key(), StandardCharsets.UTF_8))
              .collect(Collectors.joining());
    } else if (event instanceof StreamEvent.Logged entry) {
      return entry.getClass().getSimpleName() + " " + entry.index();
    }
    return event instanceof StreamEvent.Resolved resolved
        ? "Resolved " + resolved.timestamp()
        : event.toString();
  }

  @Test
  void deliversEachWriteEitherInInitialSnapshotOrAsLaterEvent() {
    ChangeStream stream = store.streams.subscribe(1, subscriber(LARGE_BUFFER));
    write("d");
    StreamEvent.Snapshot first = (StreamEvent.Snapshot) stream.poll().orElseThrow();
    write("e");

    assertThat(first.data().get(ColumnFamily.RAW, bytes("d"))).isNotNull();
    assertThat(first.data().get(ColumnFamily.RAW, bytes("e"))).isNull();
    assertThat(text(first)).isEqualTo("Snapshot 6");
    assertThat(drain(stream)).containsExactly("7e");
    assertThat(wakeUps).isEqualTo(2);
    assertThat(store.logReads).isZero();
  }

  @Test
  void readsEventsFromRaftLogInOrderAfterBufferOverflows() {
    ChangeStream stream = follow(1, 200);
    write("d", "e", "f", "g", "h");
    store.observers.publish(new RegionEvent.LeaderLost(1, 6));
    store.split("m");
    write("x");
    store.ingest(RECORD);

    assertThat(drain(stream))
        .containsExactly(
            "6d",
            "7e",
            "8f",
            "9g",
            "10h",
            "LeaderChanged[leads=false, term=6]",
            "Split 11",
            "12x",
            "Ingested 13");
    assertThat(store.logReads).isPositive();
  }

  @Test
  void buffersShareOneMemoryLimitAndReleaseItOnClose() {
    List<ChangeStream> stalled = new ArrayList<>();
    for (int i = 0; i < ChangeStreams.BUFFER_BYTES_MAX / LARGE_BUFFER; i++) {
      stalled.add(follow(1, LARGE_BUFFER));
    }
    ChangeStream last = follow(1, LARGE_BUFFER);
    WriteBatch.Operation large = put("d", "v".repeat(LARGE_BUFFER - 1_000));
    store.write(1, large);
    assertThat(drain(last)).containsExactly("6d");
    assertThat(store.logReads).isPositive();

    stalled.forEach(ChangeStream::close);
    store.logReads = 0;
    store.write(1, large);
    assertThat(drain(last)).containsExactly("7d");
    assertThat(store.logReads).isZero();
  }

  @Test
  void deliversLastLeaderChangeAndEndEventWhenBufferIsFull() {
    ChangeStream stream = follow(1, 0);
    for (int term = 1; term <= 1_024; term++) {
      store.observers.publish(new RegionEvent.LeaderLost(1, term));
    }
    store.applier(1).destroy(store.applier(1).region());

    assertThat(drain(stream))
        .hasSize(StreamBuffer.SMALL_EVENTS_MAX + 1)
        .endsWith("LeaderChanged[leads=false, term=1024]", "Ended[mergedInto=0]");
  }

  @Test
  void logReplayOmitsCommandsRejectedAtApply() {
    RegionEpoch old = store.epoch(1);
    store.prepareMerge();
    store.split("m");
    StreamPosition split = follow(1, 0).position().orElseThrow();
    StreamPosition merging = follow(2, 0).position().orElseThrow();
    store.apply(1, CommandCodec.data(old, List.of(put("x", "v"))));
    write("y");
    store.write(2, put("a", "v"));

    assertThat(drain(store.streams.subscribe(split, subscriber(0)))).containsExactly("7", "8y");
    assertThat(drain(store.streams.subscribe(merging, subscriber(0)))).containsExactly("7");
  }

  @Test
  void sendsSnapshotWhenLogCannotBeReplayed() {
    ChangeStream stream = follow(1, 0);
    write("d", "e");
    store.log(1).remove(6L);
    assertThat(drain(stream)).as("compacted").containsExactly("Snapshot 7");

    write("f", "g");
    store.log(1).remove(8L);
    assertThat(drain(stream)).as("damaged").containsExactly("Snapshot 9");

    write("h");
    store.split("m");
    assertThat(drain(store.streams.subscribe(stream.position().orElseThrow(), subscriber(0))))
        .containsExactly("10h", "Snapshot 11");
  }

  @Test
  void doesNotReplayEntriesSupersededBySnapshot() {
    ChangeStream stream = follow(1, LARGE_BUFFER);
    for (long index = 6; index <= 10; index++) {
      store
          .log(1)
          .put(
              index,
              Entry.normal(5, index, CommandCodec.data(store.epoch(1), List.of(put("lost", "v")))));
    }
    store.install(RECORD);

    assertThat(drain(stream)).containsExactly("Snapshot 10");
  }

  @Test
  void emitsNothingUntilSnapshotInstallCompletes() {
    store.engine.write(store.phase(RegionPhase.APPLYING), false);
    ChangeStream stream = store.streams.subscribe(1, subscriber(LARGE_BUFFER));
    assertThat(drain(stream)).isEmpty();
    assertThatThrownBy(() -> stream.checkpoint(new WriteBatch()))
        .hasMessageContaining("no position");

    store.install(RECORD);
    assertThat(wakeUps).isPositive();
    assertThat(drain(stream)).containsExactly("Snapshot 10");
  }

  @Test
  void checkpointSurvivesCrashAndRetainsLogUpToLimit() {
    ChangeStream stream = follow(1, LARGE_BUFFER);
    write("d");
    assertThat(store.observers.releasedLog(1, 6)).isEqualTo(5);
    drain(stream);
    stream.checkpoint(new WriteBatch().put(ColumnFamily.RAW, bytes("state"), bytes("6")));
    write("e");
    store.engine.sync();
    drain(stream);
    stream.checkpoint(new WriteBatch().put(ColumnFamily.RAW, bytes("state"), bytes("7")));
    store.crash();

    assertThat(store.engine.get(ColumnFamily.RAW, bytes("state"))).isEqualTo(bytes("6"));
    assertThat(store.observers.releasedLog(1, 6 + StreamFixture.LAG_MAX)).isEqualTo(6);
    assertThat(store.observers.releasedLog(1, 7 + StreamFixture.LAG_MAX)).isEqualTo(Long.MAX_VALUE);
    assertThat(store.observers.releasedLog(2, 7)).isEqualTo(Long.MAX_VALUE);
    StreamPosition from = store.streams.checkpointOf("test", 1).orElseThrow();
    assertThat(drain(store.streams.subscribe(from, subscriber(LARGE_BUFFER))))
        .containsExactly("7e");
  }

  @Test
  void deletesCheckpointWhenReplicaIsDestroyed() {
    ChangeStream stream = follow(1, LARGE_BUFFER);
    stream.checkpoint(new WriteBatch());
    store.applier(1).destroy(store.applier(1).region());
    assertThat(store.streams.checkpointOf("test", 1)).isEmpty();
    store.crash();

    assertThat(RegionRecords.checkpoints(store.engine)).isEmpty();
    assertThat(drain(store.streams.subscribe(stream.position().orElseThrow(), subscriber(0))))
        .containsExactly("Ended[mergedInto=0]");
  }

  @Test
  void streamsSplitChildFromItsFirstEntry() {
    ChangeStream parent = follow(1, LARGE_BUFFER);
    store.split("m");
    store.write(100, put("d", "v"));
    Region child = ((StreamEvent.Split) parent.poll().orElseThrow()).children().get(0);

    assertThat(drain(store.streams.subscribe(StreamPosition.startOf(child), subscriber(0))))
        .containsExactly("6d");
  }

  @Test
  void mergeEndsSourceStreamAndResetsTargetResolvedTimestamp() {
    ChangeStream source = follow(2, LARGE_BUFFER);
    ChangeStream target = follow(1, 0);
    Region before = store.applier(1).region();
    store.write(2, put("a", "v"));
    write("d");
    resolve(target, before, 50);
    resolve(target, before, 40);
    store.merge();
    resolve(target, before, 60);
    resolve(target, store.applier(1).region(), 30);

    assertThat(drain(source)).containsExactly("6a", "MergeStateChanged 7", "Ended[mergedInto=1]");
    assertThat(drain(target)).containsExactly("6d", "Resolved 50", "Merged 7", "Resolved 30");
  }
}
