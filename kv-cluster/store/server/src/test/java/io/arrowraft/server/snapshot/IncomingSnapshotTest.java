package io.arrowraft.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.peer.VirtualTimeScheduler;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class IncomingSnapshotTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void abortingSnapshotOfDestroyedReplicaKeepsChunksOfItsReplacement() {
    MemoryEngine source = new MemoryEngine();
    RegionFixture.create(source, RegionFixture.region(1, "", ""), 11);
    WriteBatch data = new WriteBatch();
    data.put(ColumnFamily.RAW, new byte[] {'a'}, new byte[] {'1'});
    source.write(data, true);
    VirtualTimeScheduler world = new VirtualTimeScheduler(9);
    var environment = world.environment(new VirtualTimeScheduler.NodeRun());
    var loop = environment.loops().newLoop("apply");
    MemoryEngine engine = new MemoryEngine();
    FreeRanges ranges = new FreeRanges();
    boolean[] destroyed = new boolean[1];
    SnapshotBudget budget =
        new SnapshotBudget(SnapshotLimits.defaults(), environment.time(), Optional::empty);
    List<Object> staged = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    try (FrozenRegion frozen = FrozenRegion.open(source, 1, 5, 1 << 20).orElseThrow()) {
      SnapshotManifest manifest = frozen.manifest();
      IncomingSnapshot old =
          new IncomingSnapshot(
              engine, ranges, loop, manifest, budget, () -> destroyed[0], content -> done);
      IncomingSnapshot successor =
          new IncomingSnapshot(
              engine,
              ranges,
              loop,
              manifest,
              budget,
              () -> false,
              content -> {
                staged.add(content);
                return done;
              });
      OutgoingSnapshot pieces =
          new OutgoingSnapshot(
              frozen, environment.loops().newPool("w", 1, 8), loop, budget, unreadable -> {});
      byte[] first = world.await(pieces.next()).orElseThrow();
      world.await(old.write(first));
      destroyed[0] = true;
      ranges.released = 0;
      world.await(successor.write(first));
      old.abort();
      world.run(SECOND);

      CompletableFuture<Void> late = old.write(first).toCompletableFuture();
      world.run(SECOND);
      assertThat(late).isCompletedExceptionally();
      Optional<byte[]> piece = world.await(pieces.next());
      while (piece.isPresent()) {
        world.await(successor.write(piece.get()));
        piece = world.await(pieces.next());
      }
      world.await(successor.finish());
      assertThat(staged).hasSize(1);
      assertThat(RegionRecords.regionsWithChunks(engine)).containsExactly(1L);
      assertThat(ranges.released).isZero();
    }
  }

  /** A stub that grants every key range reservation and counts the releases. */
  private static final class FreeRanges implements IncomingSnapshot.Reservations {
    private int released;

    @Override
    public CompletableFuture<Boolean> reserve(SnapshotManifest incoming) {
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public void release(long regionId) {
      released++;
    }
  }
}
