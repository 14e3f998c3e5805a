package io.arrowraft.spark.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.spark.FakeCatalog;
import io.arrowraft.spark.FakeTikvCluster;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.execution.ui.SQLAppStatusStore;
import org.apache.spark.sql.execution.ui.SQLExecutionUIData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.jdk.javaapi.CollectionConverters;

/** Tests Spark's insert APIs against a fake cluster without conflict detection. */
@ExtendWith(SparkTestDefaults.class)
class TikvWriteTest extends JavaDataFrameSuiteBase {
  private static final String ADDRESS = "writes:2379";
  private static final String TABLE = "shop.shop.added";

  private FakeTikvCluster cluster;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void open() {
    runBefore();
    cluster = FakeTikvCluster.at(ADDRESS);
    cluster.add(
        TableSchema.builder(950, TableName.parse("shop.added"))
            .required("id", DataType.BIGINT)
            .column("city", DataType.STRING, false, "Bergen's")
            .column("seen", DataType.DATE)
            .primaryKey("id")
            .build(),
        List.of(),
        1,
        0);
    spark().conf().set("spark.sql.catalog.shop.pd.addresses", ADDRESS);
    spark().conf().set("spark.sql.catalog.shop", FakeCatalog.class.getName());
    spark().sessionState().catalogManager().reset();
  }

  @AfterAll
  static void stop() {
    runAfterClass();
  }

  private Dataset<Row> sql(String text) {
    return spark().sql(text);
  }

  private List<String> rows() {
    return sql("SELECT * FROM " + TABLE + " ORDER BY id").collectAsList().stream()
        .map(row -> row.mkString(" "))
        .toList();
  }

  @Test
  void insertFillsOmittedColumnsWithDefaults() {
    sql("INSERT INTO " + TABLE + " VALUES (1, 'Oslo', DATE '2026-01-02'), (2, DEFAULT, NULL)");
    sql("INSERT INTO " + TABLE + " (seen, id) VALUES (DATE '2026-01-03', 3)");
    sql("INSERT INTO " + TABLE + " BY NAME SELECT 'Roma' AS city, 4 AS id");
    assertThat(rows())
        .containsExactly(
            "1 Oslo 2026-01-02", "2 Bergen's null", "3 Bergen's 2026-01-03", "4 Roma null");
  }

  @Test
  void rejectsMissingValueForNotNullColumn() {
    assertThatThrownBy(() -> sql("INSERT INTO " + TABLE + " (city) VALUES ('Oslo')"))
        .hasMessageContaining("`id`");
    assertThatThrownBy(
            () -> sql("INSERT INTO " + TABLE + " (id, city) SELECT id, nullif(1, 1) FROM range(1)"))
        .hasMessageContaining("NULL");
    assertThat(rows()).isEmpty();
  }

  @Test
  void rejectsInvalidUtf8String() {
    assertThatThrownBy(
            () -> sql("INSERT INTO " + TABLE + " SELECT 1, CAST(X'C328' AS STRING), NULL"))
        .hasMessageContainingAll(
            "has a value that is not valid UTF-8", "X'c328'", "make_valid_utf8");
    assertThat(rows()).isEmpty();
  }

  @Test
  void appendsDataFrameThroughEachWriterApi() throws Exception {
    Dataset<Row> one = sql("SELECT 1L AS id, 'a' AS city, DATE '2026-01-01' AS seen");
    one.writeTo(TABLE).append();
    one.withColumn("id", one.col("id").plus(1)).write().insertInto(TABLE);
    one.withColumn("id", one.col("id").plus(2)).write().mode(SaveMode.Append).saveAsTable(TABLE);
    one.withColumn("id", one.col("id").plus(3))
        .write()
        .format("tikv")
        .options(Map.of("catalog", "shop", "table", "shop.added"))
        .mode(SaveMode.Append)
        .save();
    assertThat(rows()).extracting(row -> row.charAt(0)).containsExactly('1', '2', '3', '4');
  }

  @Test
  void statementReadsAtItsTransactionStartTimestamp() {
    sql("INSERT INTO " + TABLE + " VALUES (1, 'a', NULL)");
    cluster.tasks.clear();
    sql("INSERT INTO " + TABLE + " SELECT id + 1, city, seen FROM " + TABLE);
    assertThat(rows()).hasSize(2);
    assertThat(cluster.writtenAt()).contains(cluster.tasks.get(0).timestamp());
  }

  @Test
  void insertRefreshesCachedTable() {
    sql("INSERT INTO " + TABLE + " VALUES (1, 'a', NULL)");
    Dataset<Row> cached = spark().table(TABLE).cache();
    try {
      assertThat(cached.count()).isEqualTo(1);
      sql("INSERT INTO " + TABLE + " VALUES (2, 'b', NULL)");
      cluster.tasks.clear();
      assertThat(spark().table(TABLE).count()).isEqualTo(2);
      long readAt = cluster.tasks.get(0).timestamp();
      assertThat(cluster.writtenAt()).allMatch(inserted -> inserted < readAt);
    } finally {
      cached.unpersist();
    }
  }

  @Test
  void reportsRowsWrittenInSparkUi() throws Exception {
    sql("INSERT INTO " + TABLE + " SELECT id, 'a', NULL FROM range(5)");
    spark().sparkContext().listenerBus().waitUntilEmpty();
    SQLAppStatusStore store =
        ((org.apache.spark.sql.classic.SparkSession) spark()).sharedState().statusStore();
    SQLExecutionUIData last = store.executionsList().last();
    Map<Object, String> values =
        CollectionConverters.asJava(store.executionMetrics(last.executionId()));
    assertThat(CollectionConverters.asJava(last.metrics()))
        .filteredOn(metric -> metric.name().equals("rows written"))
        .extracting(metric -> values.get(metric.accumulatorId()))
        .containsExactly("5");
  }

  @Test
  void rejectsWriteWithTimestampOption() {
    String then = Long.toString(cluster.timestamp());
    assertThatThrownBy(
            () ->
                spark()
                    .range(1)
                    .selectExpr("id", "'a' AS city", "NULL AS seen")
                    .writeTo(TABLE)
                    .option("timestamp", then)
                    .append())
        .hasMessageContaining("because it was loaded with time travel");
    assertThat(rows()).isEmpty();
  }
}
