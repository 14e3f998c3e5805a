package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.rows.TableHandle;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests time travel queries on tables that were later truncated, replaced or dropped. */
class SparkTimeTravelIT extends SparkClusterTestBase {
  private static final String TABLE = "past.events";

  private AsyncClient client;

  @BeforeEach
  void openCatalog() {
    client = cluster().client();
    set("spark.sql.catalog.past", "io.arrowraft.spark.TikvCatalog");
    set("spark.sql.catalog.past.pd.addresses", cluster().pdAddress());
    disableCodegen();
  }

  private Dataset<Row> sql(String text) {
    return spark().sql(text);
  }

  /** Inserts a row through another client and returns a timestamp taken just after the commit. */
  private long insert(long id, String name) {
    TableHandle table = client.await(client.tables().open(TABLE));
    client.await(table.autoCommit().insert(table.row(id, name)));
    return client.await(client.timestamp()).value();
  }

  private List<String> asOf(long timestamp) {
    return sql("SELECT * FROM past." + TABLE + " VERSION AS OF " + timestamp)
        .collectAsList()
        .stream()
        .map(row -> row.mkString(" "))
        .toList();
  }

  @Test
  void readsTableAsOfBeforeTruncateReplaceAndDrop() {
    sql(
        "CREATE TABLE past.past.events (id BIGINT NOT NULL, name STRING)"
            + " TBLPROPERTIES ('primary-key' = 'id')");
    long first = insert(1, "one");
    client.await(client.await(client.tables().alter().truncate(TABLE)).done());
    assertThat(spark().table("past.past.events").count()).isZero();
    long second = insert(2, "two");

    assertThatThrownBy(
            () ->
                sql(
                    "CREATE OR REPLACE TABLE past.past.events AS SELECT string(raise_error('no rows"
                        + " today')) AS id"))
        .hasStackTraceContaining("USER_RAISED_EXCEPTION");
    assertThat(spark().table("past.past.events").count()).isEqualTo(1);
    sql("REPLACE TABLE past.past.events (label STRING)");
    assertThat(spark().table("past.past.events").columns()).containsExactly("label");
    assertThat(asOf(second)).containsExactly("2 two");

    sql("DROP TABLE past.past.events");
    assertThat(asOf(first)).containsExactly("1 one");
    assertThat(asOf(second)).containsExactly("2 two");
    assertThatThrownBy(() -> asOf(client.await(client.timestamp()).value()))
        .hasMessageContaining("Table past.events did not exist at timestamp");
  }
}
