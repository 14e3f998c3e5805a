package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.row.TableKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a bulk import while stores, the placement driver and the loader are killed. */
@Tag("nightly")
class ImportLongIT {
  private static final int PAGE = 5_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir private Path data;

  @Test
  void importsEachRowExactlyOnceDespiteKills() throws Exception {
    FaultCluster.Options options = FaultCluster.Options.of(Optional.empty(), 3);
    try (FaultSession session = FaultSession.of(FaultCluster.start(data, 3, options))) {
      FaultCluster cluster = session.cluster();
      AsyncClient client = session.client();
      TableHandle table =
          client
              .tables()
              .handle(client.await(client.tables().createTable(ImportLoader.definition())));
      try (LoaderProcess first = LoaderProcess.start(cluster.pdAddress(), false)) {
        first.awaitRows(1);
        for (ServerNode store : cluster.stores()) {
          restart(store, first);
        }
        restart(cluster.pd(), first);
        first.awaitRows(ImportLoader.ROWS / 2);
        first.kill();
        System.out.printf("the loader was killed at %s%n", first);
      }
      try (LoaderProcess second = LoaderProcess.start(cluster.pdAddress(), true)) {
        second.awaitRows(1);
        restart(cluster.stores().get(0), second);
        restart(cluster.pd(), second);
        assertThat(second.awaitDone()).isEqualTo(ImportLoader.ROWS);
      }

      SnapshotReader snapshot = client.await(client.snapshot());
      assertAllOnce(client, from -> rows(table, snapshot, from));
      for (IndexSchema index : table.schema().indexes()) {
        assertAllOnce(
            client,
            from -> table.scan(snapshot, RowQuery.byIndex(index.name()).continuedAt(from), PAGE));
        assertThat(pairs(client, snapshot, table, index)).isEqualTo(ImportLoader.ROWS);
      }
      awaitCondition("equal replicas", TIMEOUT, session.inspector()::differingReplicas);
    }
  }

  private static void restart(ServerNode victim, LoaderProcess loader) {
    long before = loader.rows();
    victim.kill();
    victim.start().awaitReady();
    long after = loader.rows();
    loader.awaitRows(after + 1);
    System.out.printf(
        "%s was killed at %d rows and was ready again at %d rows; the import continued%n",
        victim.name(), before, after);
  }

  private static CompletableFuture<RowPage> rows(
      TableHandle table, SnapshotReader snapshot, Optional<Bytes> from) {
    return table.scan(snapshot, RowQuery.all().continuedAt(from), PAGE);
  }

  private static void assertAllOnce(
      AsyncClient client, Function<Optional<Bytes>, CompletableFuture<RowPage>> pages) {
    BitSet seen = new BitSet();
    Optional<Bytes> from = Optional.empty();
    do {
      RowPage page = client.await(pages.apply(from), TIMEOUT);
      page.rows().forEach(stored -> assertNew(stored.row(), seen));
      from = page.continuation();
    } while (from.isPresent());
    assertThat(seen.cardinality()).isEqualTo((int) ImportLoader.ROWS);
    assertThat(seen.length()).isEqualTo((int) ImportLoader.ROWS);
  }

  private static void assertNew(Row row, BitSet seen) {
    int id = ((Number) row.get("id")).intValue();
    assertThat(seen.get(id)).as("row %d is a duplicate", id).isFalse();
    seen.set(id);
    assertThat(row.get("code").toString()).isEqualTo(ImportLoader.code(id));
    assertThat(row.get("group")).isEqualTo(ImportLoader.group(id));
    assertThat(row.get("text").toString()).isEqualTo(ImportLoader.text(id));
  }

  /** Counts the stored index entries, including any that point to no row. */
  private static long pairs(
      AsyncClient client, SnapshotReader snapshot, TableHandle table, IndexSchema index) {
    KeyRange range = TableKeys.indexRange(table.schema().tableId(), index.id());
    Bytes end = Bytes.wrap(range.end().toByteArray());
    long count = 0;
    Optional<Bytes> from = Optional.of(Bytes.wrap(range.start().toByteArray()));
    while (from.isPresent()) {
      var page = client.await(snapshot.scan(from.get(), end, PAGE), TIMEOUT);
      count += page.pairs().size();
      from = page.continuation();
    }
    return count;
  }
}
