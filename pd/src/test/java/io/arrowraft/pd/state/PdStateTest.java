package io.arrowraft.pd.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Cluster;
import io.arrowraft.proto.metapb.NodeState;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.metapb.StoreLabel;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.proto.pd.EtcdCommand;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

class PdStateTest {
  private final PdState state = new PdState();

  private static Store store(long id, String address) {
    return Store.newBuilder().setId(id).setAddress(address).build();
  }

  private static Region region(long id, long confVer, long version) {
    Region.Builder region = Region.newBuilder().setId(id);
    region.getRegionEpochBuilder().setConfVer(confVer).setVersion(version);
    return region.build();
  }

  private static StoreLabel label(String key, String value) {
    return StoreLabel.newBuilder().setKey(key).setValue(value).build();
  }

  private static ByteString service(String name) {
    return ByteString.copyFromUtf8(name);
  }

  @Provide
  Arbitrary<PdCommand> commands() {
    Arbitrary<Long> small = Arbitraries.longs().between(1, 5);
    return Arbitraries.oneOf(
        small.map(PdCommand.InitialiseCluster::new),
        small.map(id -> new PdCommand.BootstrapCluster(store(id, "a" + id), region(id, 1, 1))),
        small.map(PdCommand.ReserveIds::new),
        small.map(PdCommand.ExtendTimestampWindow::new),
        small.map(id -> new PdCommand.PutStore(store(id, "a" + id % 3), List.of(id + 1))),
        small.map(
            n ->
                new PdCommand.PutRegions(
                    List.of(region(n, 1, n), region(n + 1, n, 1)), List.of(n - 1))),
        small.map(
            n -> new PdCommand.PutClusterConfig(Cluster.newBuilder().setMaxPeerCount(3).build())),
        small.map(PdCommand.AdvanceSafePoint::new),
        small.map(id -> new PdCommand.MoveMember(id, "m" + id, "z" + id)),
        small.map(id -> new PdCommand.RankMember(id, (int) (id - 3))),
        small.map(
            n ->
                new PdCommand.UpdateServiceSafePoint(
                    service("s" + n % 2), n, n % 3 == 0 ? 0 : n * 2, n)),
        small.map(n -> PdCommand.ChangeSettings.put("setting/" + n, "{\"n\":" + n + "}")),
        small.map(n -> PdCommand.ChangeSettings.remove("setting/" + n)),
        small.map(n -> PdCommand.ChangeStore.state(n, StoreState.forNumber((int) (n % 3)), n == 5)),
        small.map(n -> PdCommand.ChangeStore.labels(n, List.of(label("zone", "z" + n)))),
        small.map(PdCommand.ForgetStore::new),
        small.map(n -> new PdCommand.RaiseDataVersion(n, n + 1)),
        small.map(id -> etcd(e -> e.getGrantBuilder().setId(id).setTimeToLive(5))),
        small.map(id -> etcd(e -> e.setRevoke(id))),
        small.map(revision -> etcd(e -> e.setCompact(revision))),
        small.map(
            n ->
                etcd(
                    e ->
                        e.getTxnBuilder()
                            .addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(service("k" + n))
                            .setLease(n % 2))));
  }

  @Provide
  Arbitrary<List<PdCommand>> extremeHistories() {
    Arbitrary<Long> number = Arbitraries.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
    Arbitrary<String> name =
        Arbitraries.of(0, 16_382, 16_383, 17_000).map(size -> "n".repeat(size));
    return Arbitraries.oneOf(
            commands(),
            Combinators.combine(name, number, number)
                .as(
                    (id, at, expiry) ->
                        new PdCommand.UpdateServiceSafePoint(service(id), at, expiry, 0)),
            name.map(each -> PdCommand.ChangeSettings.put(each, each)),
            name.map(PdCommand.ChangeSettings::remove),
            Combinators.combine(number, name)
                .as((id, address) -> new PdCommand.PutStore(store(id, address))),
            Combinators.combine(number, name, name).as(PdCommand.MoveMember::new),
            number.map(n -> new PdCommand.PutRegions(List.of(region(n, n, n)), List.of(n))),
            number.map(PdCommand.ExtendTimestampWindow::new),
            number.map(PdCommand.AdvanceSafePoint::new),
            number.map(n -> etcd(e -> e.setCompact(n))),
            number.map(n -> etcd(e -> e.getGrantBuilder().setId(n).setTimeToLive(n))),
            name.map(
                key ->
                    etcd(
                        e ->
                            e.getTxnBuilder()
                                .addSuccessBuilder()
                                .getRequestPutBuilder()
                                .setKey(service(key)))),
            Arbitraries.of(
                new PdCommand.ReserveIds(Long.MAX_VALUE),
                etcd(EtcdCommand.Builder::clear),
                etcd(e -> e.getTxnBuilder().addSuccessBuilder())))
        .list()
        .ofMaxSize(20);
  }

  @Property(tries = 300)
  void applyingNeverThrowsAndEveryWriteCanBeStored(
      @ForAll("extremeHistories") List<PdCommand> history) {
    PdState applied = new PdState();
    for (PdCommand command : history) {
      assertThat(applied.apply(command).writes())
          .allMatch(write -> write.key().size() <= WriteBatch.KEY_BYTES_MAX);
    }
  }

  @Test
  void etcdCommandOfUnknownTypeCannotBeDecoded() {
    ByteString unknown = PdCommandCodec.encode(etcd(EtcdCommand.Builder::clear));

    assertThatThrownBy(() -> PdCommandCodec.decode(unknown))
        .isInstanceOf(CorruptStateException.class)
        .hasMessageContaining("unknown type");
  }

  private static PdCommand etcd(Consumer<EtcdCommand.Builder> kind) {
    EtcdCommand.Builder command = EtcdCommand.newBuilder();
    kind.accept(command);
    return new PdCommand.ChangeEtcd(command.build());
  }

  /** After any sequence of commands, loading the written records reproduces the state. */
  @Property(tries = 300)
  void writtenRecordsReproduceState(@ForAll("histories") List<PdCommand> history) {
    PdState applied = new PdState();
    Map<ByteString, ByteString> records =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    for (PdCommand command : history) {
      assertThat(PdCommandCodec.decode(PdCommandCodec.encode(command))).isEqualTo(command);
      for (StateWrite write : applied.apply(command).writes()) {
        if (write.value() == null) {
          records.remove(write.key());
        } else {
          records.put(write.key(), write.value());
        }
      }
    }
    PdState loaded = new PdState();
    records.forEach(loaded::load);
    assertThat(loaded.records()).isEqualTo(applied.records());
    PdState replaced = new PdState();
    replaced.apply(new PdCommand.PutStore(store(77, "old"), List.of()));
    PdState arrived = new PdState();
    StateSnapshotChunks.decode(StateSnapshotChunks.encode(applied.records()))
        .forEach(record -> arrived.load(record.key(), record.value()));
    replaced.replaceWith(arrived);
    assertThat(replaced.records()).isEqualTo(applied.records());
  }

  @Provide
  Arbitrary<List<PdCommand>> histories() {
    return commands().list().ofMaxSize(30);
  }

  @Test
  void keepsFirstClusterId() {
    assertThat(state.apply(new PdCommand.InitialiseCluster(7)).result())
        .isEqualTo(new PdResult.ClusterId(7));
    assertThat(state.apply(new PdCommand.InitialiseCluster(8)).result())
        .isEqualTo(new PdResult.ClusterId(7));
  }

  @Test
  void rejectsSecondBootstrap() {
    PdCommand first = new PdCommand.BootstrapCluster(store(1, "a"), region(2, 1, 1));
    assertThat(state.apply(first).result()).isEqualTo(new PdResult.Done());
    assertThat(state.apply(new PdCommand.BootstrapCluster(store(3, "b"), region(4, 1, 1))).result())
        .isEqualTo(new PdResult.AlreadyBootstrapped());
    assertThat(state.stores()).containsExactly(store(1, "a"));
  }

  @Test
  void idRangesNeverOverlap() {
    assertThat(state.apply(new PdCommand.ReserveIds(10)).result())
        .isEqualTo(new PdResult.IdRange(1, 10));
    assertThat(state.apply(new PdCommand.ReserveIds(5)).result())
        .isEqualTo(new PdResult.IdRange(11, 15));
  }

  @Test
  void timestampLimitAndSafePointNeverDecrease() {
    state.apply(new PdCommand.ExtendTimestampWindow(100));
    assertThat(state.apply(new PdCommand.ExtendTimestampWindow(50)).result())
        .isEqualTo(new PdResult.TimestampLimit(100));
    state.apply(new PdCommand.AdvanceSafePoint(100));
    assertThat(state.apply(new PdCommand.AdvanceSafePoint(50)).result())
        .isEqualTo(new PdResult.SafePoint(100));
  }

  @Test
  void twoStoresCannotShareAnAddress() {
    state.apply(new PdCommand.PutStore(store(1, "a:1"), List.of()));
    assertThat(state.apply(new PdCommand.PutStore(store(2, "a:1"), List.of())).result())
        .isEqualTo(
            new PdResult.Rejected("Store 2 cannot use address a:1, which belongs to store 1."));
  }

  @Test
  void storeMayTakeOverAddressOfInactiveStore() {
    state.apply(new PdCommand.PutStore(store(1, "a:1"), List.of()));
    assertThat(state.apply(new PdCommand.PutStore(store(2, "a:1"), List.of(1L))).result())
        .isEqualTo(new PdResult.Done());
    assertThat(state.apply(new PdCommand.PutStore(store(1, "a:2"), List.of(1L))).result())
        .isEqualTo(new PdResult.Done());
  }

  @Test
  void updatesExistingMemberAndRejectsUnknownMember() {
    state.putMember(MemberRecord.newBuilder().setId(1).setName("pd-1").setAddress("a:1").build());
    assertThat(state.apply(new PdCommand.RankMember(2, 5)).result())
        .isInstanceOf(PdResult.Rejected.class);
    state.apply(new PdCommand.MoveMember(1, "a:2", ""));
    state.apply(new PdCommand.RankMember(1, 5));
    assertThat(state.member(1).orElseThrow())
        .isEqualTo(
            MemberRecord.newBuilder()
                .setId(1)
                .setName("pd-1")
                .setAddress("a:2")
                .setPriority(5)
                .build());
  }

  @Test
  void rejectsRegistrationOfTombstoneStore() {
    state.apply(
        new PdCommand.PutStore(
            store(1, "a:1").toBuilder().setState(StoreState.Tombstone).build(), List.of()));
    assertThat(state.apply(new PdCommand.PutStore(store(1, "a:1"), List.of())).result())
        .isInstanceOf(PdResult.Rejected.class);
  }

  @Test
  void reregistrationKeepsOfflineStateAndMergesLabels() {
    state.apply(new PdCommand.PutStore(store(1, "a:1")));
    state.apply(PdCommand.ChangeStore.labels(1, List.of(label("zone", "a"), label("disk", "ssd"))));
    state.apply(PdCommand.ChangeStore.state(1, StoreState.Offline, false));

    state.apply(
        new PdCommand.PutStore(store(1, "a:2").toBuilder().addLabels(label("Zone", "b")).build()));

    Store kept = state.store(1).orElseThrow();
    assertThat(kept.getState()).isEqualTo(StoreState.Offline);
    assertThat(kept.getNodeState()).isEqualTo(NodeState.Removing);
    assertThat(kept.getAddress()).isEqualTo("a:2");
    assertThat(kept.getLabelsList()).containsExactly(label("disk", "ssd"), label("Zone", "b"));
  }

  @Test
  void deletesOnlyTombstonesAndRejectsRevivingDestroyedStores() {
    state.apply(new PdCommand.PutStore(store(1, "a:1")));
    assertThat(state.apply(new PdCommand.ForgetStore(1)).result())
        .isInstanceOf(PdResult.Rejected.class);
    state.apply(PdCommand.ChangeStore.state(1, StoreState.Offline, true));
    assertThat(state.apply(PdCommand.ChangeStore.state(1, StoreState.Up, false)).result())
        .isInstanceOf(PdResult.Rejected.class);
    state.apply(PdCommand.ChangeStore.state(1, StoreState.Tombstone, false));
    assertThat(state.apply(PdCommand.ChangeStore.state(1, StoreState.Offline, false)).result())
        .isInstanceOf(PdResult.Rejected.class);
    state.apply(new PdCommand.ForgetStore(1));
    assertThat(state.stores()).isEmpty();
  }

  @Test
  void ignoresRegionWithOlderEpoch() {
    state.apply(new PdCommand.PutRegions(List.of(region(1, 2, 5)), List.of()));
    state.apply(new PdCommand.PutRegions(List.of(region(1, 3, 4)), List.of()));
    assertThat(state.regions()).containsExactly(region(1, 2, 5));
  }

  @Test
  void listsRegionsInKeyOrderAfterChangesAndReplacement() {
    Region first = region(3, 1, 1);
    Region overlapping = region(4, 1, 1);
    Region removed = region(2, 1, 1);
    state.apply(
        new PdCommand.PutRegions(List.of(region(1, 1, 1), overlapping, removed, first), List.of()));
    Region moved = region(1, 1, 2).toBuilder().setStartKey(ByteString.copyFromUtf8("m")).build();
    state.apply(new PdCommand.PutRegions(List.of(moved), List.of(removed.getId())));
    assertThat(state.regions()).containsExactly(first, overlapping, moved);

    PdState follower = new PdState();
    follower.apply(new PdCommand.PutRegions(List.of(removed), List.of()));
    follower.replaceWith(state);
    assertThat(follower.regions()).containsExactly(first, overlapping, moved);
  }

  @Test
  void returnsLowestUnexpiredServiceSafePoint() {
    assertThat(
            state
                .apply(new PdCommand.UpdateServiceSafePoint(service("backup"), 50, 100, 10))
                .result())
        .isEqualTo(
            new PdResult.LowestServiceSafePoint(
                new ServiceSafePointRecord(
                    ServiceSafePointRecord.GC_WORKER, 0, Long.MAX_VALUE, "")));
    state.apply(
        new PdCommand.UpdateServiceSafePoint(
            ServiceSafePointRecord.GC_WORKER, 80, Long.MAX_VALUE, 11));
    assertThat(
            state
                .apply(
                    new PdCommand.UpdateServiceSafePoint(
                        ServiceSafePointRecord.GC_WORKER, 80, Long.MAX_VALUE, 12))
                .result())
        .isEqualTo(
            new PdResult.LowestServiceSafePoint(
                new ServiceSafePointRecord(service("backup"), 50, 100, "")));
    assertThat(
            state
                .apply(
                    new PdCommand.UpdateServiceSafePoint(
                        ServiceSafePointRecord.GC_WORKER, 80, Long.MAX_VALUE, 101))
                .result())
        .isEqualTo(
            new PdResult.LowestServiceSafePoint(
                new ServiceSafePointRecord(
                    ServiceSafePointRecord.GC_WORKER, 80, Long.MAX_VALUE, "")));
  }

  @Test
  void serviceSafePointOwnerSurvivesCommandEncodingAndRestart() {
    state.apply(
        logged(new PdCommand.UpdateServiceSafePoint(service("backup"), 50, 100, 10, "CN=a", true)));
    PdState restarted = new PdState();
    state.records().forEach(record -> restarted.load(record.key(), record.value()));

    assertThat(
            restarted
                .apply(
                    logged(
                        new PdCommand.UpdateServiceSafePoint(
                            service("backup"), 0, 0, 99, "CN=b", true)))
                .result())
        .isEqualTo(
            new PdResult.NotOwner(new ServiceSafePointRecord(service("backup"), 50, 100, "CN=a")));
    restarted.apply(
        logged(
            new PdCommand.UpdateServiceSafePoint(service("backup"), 60, 200, 100, "CN=b", true)));
    assertThat(restarted.serviceSafePoints())
        .as("after it has expired")
        .contains(new ServiceSafePointRecord(service("backup"), 60, 200, "CN=b"));
  }

  private static PdCommand logged(PdCommand command) {
    return PdCommandCodec.decode(PdCommandCodec.encode(command));
  }

  @Test
  void rejectsUnknownFormatVersion() {
    assertThatThrownBy(() -> PdCommandCodec.decode(ByteString.copyFrom(new byte[] {9, 1})))
        .isInstanceOf(CorruptStateException.class)
        .hasMessageContaining("format version 9");
  }
}
