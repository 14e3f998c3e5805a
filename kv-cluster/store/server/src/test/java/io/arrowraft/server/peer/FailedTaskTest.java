package io.arrowraft.server.peer;

import static io.arrowraft.server.apply.RegionFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.LoggedEntry;
import io.arrowraft.proto.store.RegionCommand;
import io.arrowraft.proto.store.SplitCommand;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.region.UnavailableReplica.State;
import io.arrowraft.server.region.UnreadableEntryException;
import io.arrowraft.server.replica.CommandCodec;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that invalid commands and failed tasks leave a replica in a well-defined, observable state.
 */
class FailedTaskTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RegionTestCluster cluster = RegionTestCluster.single(1, RegionConfig.defaults());
  private final RegionTestCluster.Node node = cluster.leaderOf(1);
  private final List<Throwable> failures = cluster.world.allowContainedFailures();

  @Test
  void stackOverflowDuringApplyRestartsReplicaAndReportsItUnavailable() {
    AtomicBoolean armed = new AtomicBoolean(true);
    node.regions()
        .observers()
        .register(
            event -> {
              if (event instanceof RegionEvent.Applied applied
                  && !applied.mutations().isEmpty()
                  && armed.getAndSet(false)) {
                throw new StackOverflowError();
              }
            });

    cluster.put(node, 1, "k", "v");
    cluster.world.until("the failure", TIMEOUT, () -> !node.store.unavailable().isEmpty());

    assertThat(node.store.unavailable())
        .extracting(UnavailableReplica::state)
        .containsExactly(State.RESTARTING);
    assertThat(gauge(State.RESTARTING)).isEqualTo(1);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k")).contains("v");
    assertThat(node.store.unavailable()).isEmpty();
    assertThat(failures).hasSize(1);
  }

  @Test
  void splitCompletesAfterControlLoopFailsToStartNewReplica() {
    cluster.mustPut(1, "a", "1");
    // The first new replica fails to start: the control loop cannot read its applied index.
    AtomicBoolean armed = new AtomicBoolean();
    node.regions()
        .observers()
        .register(event -> armed.compareAndSet(false, event instanceof RegionEvent.Split));
    node.power.beforeRead =
        () -> {
          if (armed.get() && failures.isEmpty()) {
            throw new StackOverflowError();
          }
        };

    node.regions().split(cluster.request(node, 1), List.of(bytes("g"), bytes("p")));

    cluster.world.until("all replicas", TIMEOUT, () -> node.regions().regions().size() == 3);
    assertThat(failures).hasSize(1);
    assertThat(cluster.get(node, cluster.regionOf("a"), "a")).contains("1");
    cluster.mustPut(cluster.regionOf("h"), "h", "2");
    cluster.mustPut(1, "z", "3");
  }

  static List<byte[]> unreadableEntries() {
    RegionCommand.Builder kind = RegionCommand.newBuilder();
    kind.getDataBuilder().addMutationsBuilder().setKindValue(99);
    RegionCommand.Builder family = RegionCommand.newBuilder();
    family.getCollectBuilder().addMutationsBuilder().setFamilyValue(99);
    RegionCommand.Builder file = RegionCommand.newBuilder();
    file.getIngestBuilder().addFilesBuilder().setFamilyValue(99);
    return List.of(
        bytes("not a command"),
        VersionedProto.encode(RegionCommand.getDefaultInstance()),
        VersionedProto.encode(kind.build()),
        VersionedProto.encode(family.build()),
        VersionedProto.encode(file.build()));
  }

  @ParameterizedTest
  @MethodSource("unreadableEntries")
  void entryThatCannotBeInterpretedStopsOnlyItsReplica(byte[] entry) {
    cluster.split(1, "m");
    cluster.mustPut(1, "z", "before");
    cluster.crash(node);
    cluster.appendToLog(node, 1, entry);
    long index = node.logs.load(1).orElseThrow().lastIndex();
    cluster.start(node);

    cluster.world.run(Duration.ofSeconds(30));
    cluster.world.until("the report", TIMEOUT, () -> gauge(State.STALLED) == 1);

    assertThat(node.store.unavailable().get(0).reason())
        .contains("Log entry " + index + " cannot be interpreted");
    assertThat(RegionRecords.applyState(node.engine, 1).orElseThrow().getAppliedIndex())
        .isEqualTo(index - 1);
    assertThat(failures).isNotEmpty().hasOnlyElementsOfType(UnreadableEntryException.class);
    cluster.mustPut(cluster.regionOf("a"), "a", "after");
  }

  @Test
  void invalidEntryInTheLogIsReportedAndSkipped() {
    cluster.mustPut(1, "k", "before");
    RegionEpoch epoch = node.regions().region(1).orElseThrow().region().getRegionEpoch();
    cluster.crash(node);
    cluster.appendToLog(node, 1, CommandCodec.split(epoch, SplitCommand.getDefaultInstance()));
    cluster.start(node);

    cluster.mustPut(1, "k", "after");

    assertThat(failures).singleElement().isInstanceOf(InvalidCommandException.class);
    assertThat(node.store.unavailable()).isEmpty();
  }

  @Test
  void replicaThatWaitsForeverIsReportedAsStalled() {
    cluster.split(1, "m");
    Region target = node.regions().region(1).orElseThrow().region();
    CommitMergeCommand ofUnknownSource =
        CommitMergeCommand.newBuilder()
            .setSource(RegionFixture.region(999, "", "m"))
            .setMinIndex(6)
            .setCommit(6)
            .addEntries(LoggedEntry.newBuilder().setTerm(6))
            .build();
    cluster.crash(node);
    cluster.appendToLog(
        node, 1, CommandCodec.commitMerge(target.getRegionEpoch(), ofUnknownSource));
    cluster.start(node);

    cluster.world.run(Duration.ofSeconds(50));
    assertThat(node.store.unavailable()).isEmpty();
    cluster.world.run(Duration.ofSeconds(20));

    assertThat(node.store.unavailable())
        .extracting(UnavailableReplica::regionId)
        .containsExactly(1L);
    assertThat(gauge(State.STALLED)).isEqualTo(1);
  }

  @Test
  void writeOutsideTheRegionIsRejectedBeforeItIsProposed() {
    cluster.split(1, "m");
    cluster.mustPut(1, "z", "1");
    long lastIndex = node.logs.load(1).orElseThrow().lastIndex();

    for (WriteBatch.Operation outside :
        List.of(
            RegionFixture.put("a", "1"),
            new WriteBatch.DeleteRange(ColumnFamily.RAW, bytes("a"), bytes("z")))) {
      assertThatThrownBy(
              () ->
                  cluster.world.await(
                      node.regions().write(cluster.request(node, 1), 0, List.of(outside))))
          .cause()
          .isInstanceOf(InvalidCommandException.class)
          .hasMessageContaining("outside the range of region 1");
    }

    assertThat(node.logs.load(1).orElseThrow().lastIndex()).isEqualTo(lastIndex);
    assertThat(failures).isEmpty();
  }

  private double gauge(State state) {
    return node.life
        .meters()
        .get("arrowraft_store_unavailable_replicas")
        .tag("state", state.toString())
        .gauge()
        .value();
  }
}
