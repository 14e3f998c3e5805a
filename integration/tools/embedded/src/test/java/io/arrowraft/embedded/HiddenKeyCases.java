package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import io.arrowraft.proto.kvrpcpb.SplitRegionResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.table.row.TableKeys;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that responses omit the keys that a user may not read. */
abstract class HiddenKeyCases extends GrantCases {
  HiddenKeyCases(Fixture fixture) {
    super(fixture);
  }

  @Test
  void locksAreResolvedWithoutRevealingTheKeysOfOtherTables() {
    Table<Row> table = create(adminDatabase, "alias.t");
    grant("alias", "", ALL);
    Bytes hidden = keyIn(create(adminDatabase, "hr.bonuses"), 7);
    Bytes key = keyIn(table, 3);
    RawTransaction writer = begin(admin, hidden);
    writer.prewrite(hidden, request -> request.setMinCommitTs(writer.startTs() + 1));
    writer.prewrite(key, request -> request);

    RawTransaction reader = begin(client, key);
    List<Message> responses = reader.inspect(key);
    assertThat(responses).allMatch(response -> reveals(response, key));
    assertThat(responses).noneMatch(response -> reveals(response, hidden));
    assertThat(read(client, key)).isEmpty();
    writer.commit(hidden, now().value());
    assertThat(read(client, key)).isPresent();

    // The user cannot recover this expired async commit itself, because it spans both tables.
    Bytes primary = keyIn(table, 4);
    Bytes secondary = hidden.next();
    RawTransaction async = begin(admin, primary);
    async.prewrite(secondary, request -> request.setUseAsyncCommit(true));
    async.prewrite(
        primary,
        request -> request.setUseAsyncCommit(true).addSecondaries(wire(secondary)).setLockTtl(1));
    assertThat(begin(client, primary).inspect(primary))
        .noneMatch(response -> reveals(response, secondary));
    assertThat(read(client, primary)).isPresent();

    assertDenied(() -> new RawTransaction(client, writer.startTs(), hidden).status(), "SELECT");
    assertDenied(
        () -> client.await(client.split(KeySpace.TRANSACTIONAL, List.of(hidden))), "SELECT");
    assertThatThrownBy(() -> client.await(client.placement().splitRegions(List.of(hidden))))
        .hasMessageContaining("requires the role administrator");
  }

  @Test
  void userWithoutSelectSeesNoKeysOfLocks() {
    Table<Row> table = create(adminDatabase, "blind.t");
    grant("blind", "", "INSERT DELETE");
    Bytes key = keyIn(table, 3);
    RawTransaction writer = begin(admin, keyIn(table, 4));
    writer.prewrite(writer.primary(), request -> request);
    writer.prewrite(key, request -> request);
    writer.commit(writer.primary(), now().value());

    KeyError locked = begin(client, key).prewrite(key, request -> request);
    assertThat(locked.hasLocked()).isTrue();
    assertThat(reveals(locked, writer.primary())).isFalse();
    KeyRange rows = TableKeys.tableRange(table.schema().tableId());
    assertThat(begin(client, key).scanLocks(rows).getLocksList()).isEmpty();
    assertThat(begin(admin, key).scanLocks(rows).getLocksList()).isEmpty();
    assertThat(read(admin, key)).isPresent();
  }

  @Test
  void regionsRevealNoKeysOfATableWithoutAGrant() {
    Table<Row> own = create(adminDatabase, "bounds.own");
    Table<Row> other = create(adminDatabase, "bounds.other");
    grant("bounds", "own", ALL);
    admin.await(
        admin.split(
            KeySpace.TRANSACTIONAL, List.of(keyIn(own, 2), keyIn(other, 2), keyIn(other, 9))));
    Bytes boundary = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 2));
    Bytes before = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 1));
    while (admin
        .await(admin.placement().region(before))
        .map(region -> region.meta().getEndKey())
        .filter(wire(boundary)::equals)
        .isEmpty()) {
      now();
    }

    for (Bytes key : List.of(KeySpace.TRANSACTIONAL.regionKey(keyIn(own, 2)), before, boundary)) {
      assertThat(
              reveals(client.await(client.placement().region(key)).orElseThrow().meta(), boundary))
          .isFalse();
    }
    Bytes after = KeySpace.TRANSACTIONAL.regionKey(keyIn(other, 3));
    assertThat(client.await(client.placement().rangeStatistics(before, after)))
        .extracting(RangeStatistics::regions)
        .isEqualTo(client.await(client.placement().rangeStatistics(boundary, after)).regions());
    SplitRegionResponse split =
        call(
            client,
            RpcMethods.of(TikvGrpc.getSplitRegionMethod()),
            context ->
                SplitRegionRequest.newBuilder()
                    .setContext(context)
                    .addSplitKeys(wire(keyIn(own, 5)))
                    .build(),
            keyIn(own, 5));
    assertThat(reveals(split, boundary)).isFalse();
    assertThat(database.table("bounds.own").scan().descending().list()).hasSize(2);
    assertDenied(() -> read(client, keyIn(other, 2)), "lacks the SELECT privilege");

    // The client has cached a placeholder and a shrunk region.
    grant("bounds", "", "SELECT");
    assertThat(database.table("bounds.other").scan().list()).containsExactly(row(1), row(2));
  }

  @Test
  void catalogRevealsNoRowsWithoutSelect() {
    Table<Row> table = create(adminDatabase, "hr.pins");
    table.insertAll(List.of(row(31337).with("v", 4711L), row(31338).with("v", 4711L)));
    grant("own", "", ALL);
    assertThatThrownBy(() -> adminDatabase.catalog().addUniqueIndex("hr.pins", "by_v", "v"))
        .hasMessageContainingAll("31337", "4711");

    assertThat(
            client
                .await(
                    client
                        .snapshotAt(now())
                        .scan(MetaKeys.endedJobs(), MetaKeys.endOf(MetaKeys.endedJobs()), 999))
                .pairs())
        .isNotEmpty()
        .extracting(pair -> pair.value().toUtf8())
        .noneMatch(record -> record.contains("31337") || record.contains("4711"));
    assertDenied(() -> read(client, MetaKeys.statistics(secret.tableId())), "SELECT");
    Bytes parts = MetaKeys.fillParts();
    assertDenied(
        () -> client.await(client.snapshotAt(now()).scan(parts, MetaKeys.endOf(parts), 9)),
        "ADMIN");
  }

  private static boolean reveals(Message response, Bytes key) {
    return response
        .toByteString()
        .toString(StandardCharsets.ISO_8859_1)
        .contains(wire(key).toString(StandardCharsets.ISO_8859_1));
  }
}
