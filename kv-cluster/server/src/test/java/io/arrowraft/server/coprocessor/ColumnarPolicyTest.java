package io.arrowraft.server.coprocessor;

import static io.arrowraft.server.coprocessor.ColumnarFixture.SMALL;
import static io.arrowraft.server.coprocessor.ColumnarFixture.scan;
import static io.arrowraft.server.coprocessor.ColumnarFixture.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.columnar.ColumnarConfig;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the builds of column chunks that no query has triggered. */
class ColumnarPolicyTest {
  private static final List<Column> COLUMNS =
      List.of(
          new Column(1, "id", DataType.BIGINT, false, Optional.empty()),
          new Column(2, "number", DataType.BIGINT, true, Optional.empty()),
          new Column(3, "negated", DataType.BIGINT, true, Optional.empty()));

  private ColumnarFixture table = loaded(SMALL);

  @Test
  void firstScanOfEagerTableReadsChunksInEveryRegion() {
    table.split(1550);
    apply("eager");

    assertThat(fromChunks(2)).isEqualTo(300);
    assertThat(fromChunks(3)).isEqualTo(300);
  }

  @Test
  void buildsListedColumnsEagerlyAndOthersAfterScan() {
    apply("eager(NUMBER, dropped)");

    assertThat(fromChunks(2)).isEqualTo(300);
    assertThat(fromChunks(3)).isZero();
    table.finishBuilds();
    assertThat(fromChunks(3)).isEqualTo(300);
  }

  @Test
  void applyingPolicyAgainBuildsNothing() {
    apply("eager");
    apply("eager");

    assertThat(table.meter("builds_total", "result", "chunk")).isEqualTo(3);
  }

  @Test
  void rebuildsEagerChunksThatRestartLost() {
    apply("eager");
    table.restart();
    assertThat(table.meter("chunks")).isZero();
    apply("eager");

    assertThat(fromChunks(2)).isEqualTo(300);
  }

  @Test
  void eagerBuildStopsAtDiskLimitAndNeverEvicts() {
    table = loaded(SMALL.withDiskBytesMax(1));
    apply("eager");
    table.loop.advance(Duration.ofHours(1));
    apply("eager");

    assertThat(table.meter("builds_total", "result", "chunk")).isEqualTo(1);
    assertThat(fromChunks(2)).isEqualTo(100);
  }

  @Test
  void offDropsChunksAndPreventsBuildsUntilItIsRemoved() {
    apply("eager");
    apply("off");
    table.warmUp(scan(2), 30);
    assertThat(table.meter("disk_bytes")).isZero();
    assertThat(fromChunks(2)).isZero();

    apply("auto");
    table.warmUp(scan(2), 30);
    assertThat(fromChunks(2)).isEqualTo(300);
  }

  @Test
  void autoRebuildsExistingChunksAfterImportOrSnapshotWithoutQuery() {
    table.warmUp(scan(2), 30);

    table.store.ingest(version(15, 15, 20));
    table.finishBuilds();
    assertThat(fromChunks(2)).isEqualTo(301);

    table.store.install(version(25, 25, 20));
    table.finishBuilds();
    assertThat(fromChunks(2)).isEqualTo(302);
  }

  private static ColumnarFixture loaded(ColumnarConfig config) {
    ColumnarFixture fixture = new ColumnarFixture(config);
    fixture.load(300);
    return fixture;
  }

  private long fromChunks(long columnId) {
    return table.readAndVerify(scan(columnId), ReadView.at(30)).fromChunks();
  }

  private void apply(String policy) {
    TableSchema plain =
        new TableSchema(
            ColumnarFixture.TABLE,
            new TableName("test", "numbers"),
            1,
            COLUMNS,
            new PrimaryKey.IntegerHandle(1),
            List.of(),
            SchemaState.PUBLIC);
    TableSchema schema =
        new TableSchema(
            plain.tableId(),
            plain.tableName(),
            1,
            COLUMNS,
            plain.primaryKey(),
            List.of(),
            plain.state(),
            plain.autoId(),
            plain.evolution(),
            Map.of("columnar", policy),
            List.of());
    table.tier.applyPolicies(
        List.of(schema), table.regions.values().stream().map(this::region).toList());
    table.finishBuilds();
  }

  private Region region(long id) {
    try (RegionSnapshot snapshot = table.store.view(id)) {
      return snapshot.region();
    }
  }
}
