package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.BY_CITY;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.keysOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.reclaim.DeleteRangeProgress;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.PausedConnections;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how the space of dropped tables and indexes is reclaimed. */
class DeleteRangeTaskTest {
  private static final int ROWS = 60;

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();

  private Timestamp now(SchemaChangeFixture of) {
    return of.world.await(of.client.timestamp());
  }

  private List<DeleteRangeProgress> reclaims() {
    return fixture.world.await(fixture.tables.changes().reclaims());
  }

  private void resume() {
    fixture.world.await(fixture.tables.changes().resume());
  }

  /**
   * Creates the table with two rows per region, enough regions that the deletion must save its
   * progress.
   */
  private static TableHandle spread(SchemaChangeFixture fixture) {
    TableHandle people = fixture.people(ROWS, BY_MAIL);
    fixture.splitAt(people, LongStream.range(1, ROWS / 2).map(half -> 2 * half).toArray());
    return people;
  }

  private static TableHandle neighbour(SchemaChangeFixture fixture) {
    fixture.world.await(
        fixture.tables.createTable(
            TableDefinition.named("shop.neighbour")
                .required("id", DataType.BIGINT)
                .primaryKey("id")
                .build()));
    TableHandle neighbour = fixture.world.await(fixture.tables.open("shop.neighbour"));
    fixture.world.await(
        neighbour
            .autoCommit()
            .insertAll(
                List.of(Row.builder().set("id", 1L).build(), Row.builder().set("id", 2L).build())));
    return neighbour;
  }

  @Test
  void keepsDataReadableUntilSafePointPassesDrop() {
    TableHandle people = spread(fixture);
    TableHandle neighbour = neighbour(fixture);
    long id = people.schema().tableId();
    SnapshotReader before = fixture.snapshot();
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    Timestamp dropped = now(fixture);
    resume();
    assertThat(reclaims()).hasSize(1).allMatch(each -> each.next().isEmpty());
    Timestamp waitsFor = reclaims().get(0).waitsFor().orElseThrow();
    assertThat(waitsFor.value()).isGreaterThan(dropped.value());

    fixture.cluster.passSafePoint(waitsFor);
    resume();
    assertThat(fixture.world.await(people.scan(before, RowQuery.all(), 99)).rows()).hasSize(ROWS);
    assertThat(fixture.stored(keysOf(id))).isEqualTo(2 * ROWS);

    fixture.cluster.passSafePoint(Timestamp.of(waitsFor.physicalMillis() + 1, 0));
    resume();
    assertThat(reclaims()).isEmpty();
    assertThat(fixture.stored(keysOf(id))).isZero();
    assertThat(fixture.world.await(neighbour.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .hasSize(2);
  }

  @Test
  void deletesStatisticsTogetherWithRows() {
    long id = spread(fixture).schema().tableId();
    Bytes key = MetaKeys.statistics(id);
    fixture.world.await(
        fixture.client.retrying(
            transaction -> {
              transaction.put(key, Bytes.ofUtf8("any"));
              return CompletableFuture.completedFuture(true);
            }));
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    assertThat(fixture.world.await(fixture.snapshot().get(key))).isPresent();

    fixture.assertEmpty(keysOf(id));
    assertThat(fixture.world.await(fixture.snapshot().get(key))).isEmpty();
  }

  private Map<String, Bytes> markersOf(long tableId) {
    return fixture.world.await(StreamMarkers.read(fixture.snapshot(), tableId));
  }

  @Test
  void streamMarkersSurviveTruncateAndAreDeletedWithDroppedTable() {
    long first = spread(fixture).schema().tableId();
    Map<String, Bytes> markers = Map.of("a", Bytes.ofUtf8("1"), "b/c", Bytes.ofUtf8("2"));
    fixture.world.await(
        fixture.client.retrying(
            transaction -> {
              StreamMarkers.write(transaction, first, markers);
              return CompletableFuture.completedFuture(true);
            }));
    fixture.finish(fixture.tables.alter().truncate(PEOPLE));
    long second = fixture.reopened().schema().tableId();
    assertThat(markersOf(first)).isEmpty();
    assertThat(markersOf(second)).isEqualTo(markers);

    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    fixture.assertEmpty(keysOf(second));
    assertThat(markersOf(second)).isEmpty();
  }

  @Test
  void reclaimsTableWhoseRangeIncludesRegionWithoutKeys() {
    TableHandle people = spread(fixture);
    // Simulate a raw-key split just below the start of a row's region.
    byte[] encoded =
        KeySpace.TRANSACTIONAL
            .regionKey(Bytes.wrap(TableKeys.rowKey(people.schema().tableId(), ROWS / 2)))
            .toByteArray();
    fixture.cluster.splitAt(Bytes.wrap(Arrays.copyOf(encoded, 2 * 9 + 3)));
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    fixture.assertEmpty(keysOf(people.schema().tableId()));
    assertThat(reclaims()).isEmpty();
  }

  @Test
  void reclaimsDroppedIndexAutomatically() {
    TableHandle people = fixture.people(ROWS, BY_MAIL, BY_CITY);
    fixture.finish(fixture.tables.alter().dropIndex(PEOPLE, "by_city"));
    assertThat(reclaims()).hasSize(1);
    fixture.world.advance(Duration.ofMinutes(2));
    assertThat(reclaims().get(0).waitsFor()).isPresent();

    fixture.cluster.passSafePoint(now(fixture));
    fixture.world.advance(Duration.ofSeconds(90));

    assertThat(reclaims()).isEmpty();
    assertThat(fixture.stored(TableKeys.indexRange(people.schema().tableId(), 2))).isZero();
    fixture.assertIndexesMatchRows();
  }

  @Test
  void reclaimsTableDroppedByCrashedClient() {
    TableHandle people = fixture.people(ROWS);
    CrashingConnections connections = fixture.cluster.connections();
    AsyncClient owner =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    fixture.world.await(owner.tables().dropTable(PEOPLE));
    connections.crashAfterCalls(1);
    fixture.world.advance(Duration.ofMinutes(15));
    fixture.cluster.passSafePoint(now(fixture));

    fixture.world.advance(Duration.ofMinutes(15));

    assertThat(reclaims()).isEmpty();
    assertThat(fixture.stored(keysOf(people.schema().tableId()))).isZero();
  }

  @Test
  void resumesDeletionAfterCrashAtAnyRequest() {
    boolean survived = false;
    int begun = 0;
    for (int calls = 1; !survived; calls++) {
      SchemaChangeFixture world = new SchemaChangeFixture();
      TableHandle people = spread(world);
      TableHandle neighbour = neighbour(world);
      world.world.await(world.tables.dropTable(PEOPLE));
      world.world.await(world.tables.changes().resume());
      world.world.advance(Duration.ofSeconds(5));
      world.cluster.passSafePoint(now(world));
      CrashingConnections connections = world.cluster.connections();
      Tables owner =
          TestClients.of(world.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS))
              .tables();
      connections.crashAfterCalls(calls);
      try {
        world.world.await(owner.changes().resume());
      } catch (ArrowraftException died) {
        assertThat(died).hasMessageNotContaining("NullPointer");
      }
      survived = !connections.isDead();
      List<DeleteRangeProgress> left = world.world.await(world.tables.changes().reclaims());
      begun += left.isEmpty() || left.get(0).next().isEmpty() ? 0 : 1;

      world.world.advance(Duration.ofSeconds(61));
      world.world.await(world.tables.changes().resume());

      assertThat(world.world.await(world.tables.changes().reclaims())).isEmpty();
      assertThat(world.stored(keysOf(people.schema().tableId()))).isZero();
      assertThat(world.world.await(neighbour.scan(world.snapshot(), RowQuery.all(), 9)).rows())
          .hasSize(2);
    }
    assertThat(begun).as("crashes after progress was saved").isGreaterThan(10);
  }

  @Test
  void takesOverDeletionOnlyAfterOwnerLeaseExpires() {
    TableHandle people = spread(fixture);
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    resume();
    fixture.world.advance(Duration.ofSeconds(5));
    fixture.cluster.passSafePoint(now(fixture));
    PausedConnections connections = fixture.cluster.pausing();
    AsyncClient slow =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    connections.pauseAt("KvDeleteRange");
    CompletableFuture<Void> resumed = slow.tables().changes().resume();
    fixture.world.advance(Duration.ofSeconds(1));
    assertThat(connections.isPaused()).isTrue();

    resume();
    assertThat(reclaims()).hasSize(1);
    fixture.world.advance(Duration.ofSeconds(61));
    resume();
    assertThat(reclaims()).isEmpty();
    connections.resume();
    fixture.world.advance(Duration.ofSeconds(30));
    assertThat(resumed).isDone();
    assertThat(fixture.stored(keysOf(people.schema().tableId()))).isZero();
  }

  @Test
  void doesNotDeleteRangeOfLiveTable() {
    TableHandle people = fixture.people(ROWS, BY_MAIL);
    long id = people.schema().tableId();
    DeleteRangeTasks reclaims = new DeleteRangeTasks(fixture.client.transactions());
    for (var keys : List.of(keysOf(id), TableKeys.indexRange(id, 1))) {
      fixture.world.await(fixture.client.retrying(transaction -> reclaims.add(transaction, keys)));
      resume();
      fixture.world.advance(Duration.ofSeconds(5));
      fixture.cluster.passSafePoint(now(fixture));

      assertFails(this::resume, ErrorCode.CORRUPT_DATA, PEOPLE, "was not run");

      long wrong = reclaims().get(0).id();
      fixture.world.await(
          fixture.client.retrying(
              transaction -> {
                transaction.delete(MetaKeys.reclaim(wrong));
                return CompletableFuture.completedFuture(null);
              }));
    }
    assertThat(fixture.stored(keysOf(id))).isEqualTo(2 * ROWS);
    fixture.assertIndexesMatchRows();
  }
}
