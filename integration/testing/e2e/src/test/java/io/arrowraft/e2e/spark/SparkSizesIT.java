package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the table size estimates that Spark uses to choose broadcast joins. */
class SparkSizesIT extends SparkClusterTestBase {
  private static final long TEXTS = 80;
  private static final int TEXT_BYTES = 200_000;

  private long estimate(String table) {
    return read(table, Map.of()).queryExecution().optimizedPlan().stats().sizeInBytes().toLong();
  }

  @Test
  void estimatesSizeOfSmallTableThatSharesRegionWithOtherTables() {
    for (String table : new String[] {"edge.pairs", "edge.large", "edge.counts"}) {
      assertThat(estimate(table)).as(table).isBetween(100L, 10_000L);
    }
  }

  /** Another client loads the table after this session has cached the table's regions. */
  @Test
  void estimateReflectsRowsLoadedByAnotherClient() {
    cluster()
        .client()
        .await(
            cluster()
                .client()
                .tables()
                .createTable(
                    TableDefinition.named("edge.pages")
                        .required("id", DataType.BIGINT)
                        .column("text", DataType.STRING)
                        .primaryKey("id")
                        .build()));
    assertThat(read("edge.pages", Map.of()).count()).isZero();
    assertThat(estimate("edge.pages")).isLessThan(1_000);

    TableHandle pages = cluster().client().await(cluster().client().tables().open("edge.pages"));
    cluster()
        .client()
        .await(
            pages
                .bulk()
                .load(
                    LongStream.range(0, TEXTS)
                        .mapToObj(
                            id ->
                                pages.row(
                                    id,
                                    Long.toString(id).repeat(TEXT_BYTES).substring(0, TEXT_BYTES)))
                        .iterator(),
                    LoadOptions.defaults(),
                    loaded -> {}),
            Duration.ofMinutes(2));

    long held = TEXTS * TEXT_BYTES;
    awaitCondition(
        "an estimate of what was loaded",
        Duration.ofSeconds(30),
        () ->
            Optional.of(estimate("edge.pages"))
                .filter(bytes -> bytes < held / 2 || bytes > held * 3)
                .map(bytes -> bytes + " bytes of " + held));
  }
}
