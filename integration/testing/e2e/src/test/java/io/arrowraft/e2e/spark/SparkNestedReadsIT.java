package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that queries on nested columns return the same results as on Parquet, and that their scans
 * prune fields and push down what they should.
 */
class SparkNestedReadsIT extends ParquetComparisonTestBase {
  private static final int ROWS = 300;

  private static final String DATA =
      """
      SELECT id, int(id % 30) AS team, 'flat' || id % 2 AS `address.city`,
        CASE WHEN id % 11 = 0 THEN NULL ELSE named_struct(
          'city', if(id % 7 = 0, NULL, 'city' || id % 5),
          'zip', if(id % 7 = 0, NULL, int(id * 37 % 1000)),
          'geo', if(id % 7 = 0 OR id % 4 = 0, NULL, named_struct(
            'lat', CAST(id / 8 AS DECIMAL(9, 3)), 'height', if(id % 2 = 0, -0.0D, 0.0D))),
          'bio', if(id % 7 = 0, NULL, repeat(md5(string(id)), 8))) END AS address,
        if(id % 13 = 0, NULL, transform(array_repeat(id, int(id % 4)), (n, i) -> if(i = 2, NULL,
          named_struct('sku', 's' || n % 9, 'qty', i, 'price', CAST(n * 1e20 AS DECIMAL(30, 2))))))
          AS items,
        if(id % 9 = 0, NULL, if(id % 9 = 1, map(), map(
          'a', named_struct('n', int(id), 'note', 'x'), 'b', NULL))) AS stock,
        array(int(id % 3), NULL, 2) AS nums,
        if(id % 6 = 0, NULL, parse_json(if(id % 6 = 1, 'null', '{"k": [' || id || ']}'))) AS doc
      FROM range(0, $rows, 1, 1)
      """
          .replace("$rows", Integer.toString(ROWS));

  /** A query, and a part of the description of its scan. */
  private record Case(String sql, String scan) {}

  private static final List<Case> CASES =
      List.of(
          new Case("SELECT * FROM people", "null flag of address.geo, address.geo.lat"),
          new Case(
              "SELECT address.city FROM people", "columns=[null flag of address, address.city],"),
          new Case(
              "SELECT ADDRESS.Geo FROM people WHERE address.ZIP < 500",
              "pushed filters=[address.zip IS NOT NULL, (address.zip < 500)]"),
          new Case(
              "SELECT address IS NULL, address.zip FROM people",
              "columns=[null flag of address, address.zip],"),
          new Case(
              "SELECT items.price, stock['a'].n FROM people",
              "columns=[items as array<struct<price:decimal(30,2)>>, stock as map<string,struct<n:int>>]"),
          new Case(
              "SELECT item.sku FROM people LATERAL VIEW explode(items) AS item",
              "items as array<struct<sku:string>>"),
          new Case(
              "SELECT id FROM people WHERE `address.city` = 'flat1' AND address.city = 'city2'",
              "(address.city = 'city2')"),
          new Case(
              "SELECT id FROM people WHERE address.geo IS NULL AND address IS NOT NULL AND items IS NULL",
              "columns=[id, null flag of address.geo, null flag of address, null flag of items]"),
          new Case(
              "SELECT address.zip FROM people WHERE address.city LIKE 'c_t%3'",
              "LIKE(address.city, "),
          new Case(
              "SELECT address.zip, address.geo.lat, items[0].qty FROM people WHERE address.bio LIKE '_a%' AND id IN (SELECT id FROM people WHERE address.city LIKE '%_1')",
              "LIKE(address.bio, "),
          new Case(
              "SELECT address.city, sum(address.geo.lat), avg(address.zip), count(stock) FROM people GROUP BY 1",
              "columns=[address.city, address.geo.lat, address.zip, null flag of stock]"),
          new Case(
              "SELECT count(DISTINCT address.city), bit_xor(address.zip) FROM people",
              "group by [address.city]"),
          new Case(
              "SELECT count(address), min(address.zip), max(address.geo.lat) FROM people",
              "columns=[null flag of address, address.zip, address.geo.lat]"),
          new Case(
              "SELECT * FROM people ORDER BY address.zip DESC, id LIMIT 5",
              "pushed order=[address.zip DESC"),
          new Case("SELECT * FROM people ORDER BY id LIMIT 5 OFFSET 9", "pushed offset=9"),
          new Case(
              "SELECT id, address.geo, items, doc FROM people WITH (index = 'by_team') WHERE team = 7",
              "index look-up by_team"),
          new Case(
              "SELECT collect_list(nums)[0][1], max(nums), min(array_sort(nums)) FROM people",
              "pushed aggregates=[]"),
          new Case(
              "SELECT id FROM people WHERE address.geo = named_struct('lat', CAST(0.25 AS DECIMAL(9, 3)), 'height', 0.0D)",
              "not pushed="),
          new Case("SELECT nums, count(*) FROM people GROUP BY nums", "pushed aggregates=[]"),
          new Case(
              "SELECT count(DISTINCT address.geo), approx_count_distinct(nums) FROM people",
              "pushed aggregates=[]"),
          new Case("SELECT id FROM people ORDER BY items, id LIMIT 40", "stores do not sort by"),
          new Case(
              "SELECT a.address.city, b.items FROM people a JOIN people b ON a.id = b.address.zip WHERE b.team = 1",
              "address.city"));

  private SparkSession onParquet;
  private SparkSession fromRows;
  private SparkSession fromChunks;

  @Override
  Map<String, String> settings() {
    return Map.of("columnar.min-scan-rows", "64", "columnar.max-chunk-rows", "128");
  }

  @BeforeEach
  void createTable() {
    TableDefinition people =
        TableDefinition.named(NAMESPACE + ".people")
            .required("id", DataType.BIGINT)
            .column("team", DataType.INTEGER)
            .column("address.city", DataType.STRING)
            .column(
                "address",
                DataType.parse(
                    "STRUCT<city: STRING, zip: INTEGER, geo: STRUCT<lat: DECIMAL(9,3), height: DOUBLE>, bio: STRING>"))
            .column(
                "items",
                DataType.parse("ARRAY<STRUCT<sku: STRING, qty: INTEGER, price: DECIMAL(30,2)>>"))
            .column("stock", DataType.parse("MAP<STRING, STRUCT<n: INTEGER, note: STRING>>"))
            .column("nums", DataType.array(DataType.INTEGER))
            .column("doc", DataType.VARIANT)
            .primaryKey("id")
            .index("by_team", "team")
            .build();
    client().await(client().tables().createTable(people));
    fromRows = onCluster(Map.of("columnar", "false", "pushdown.join-keys.rows.min", "1"));
    fromChunks = onCluster(Map.of());
    fromRows.sql("INSERT INTO people " + DATA);
    awaitChunks(fromChunks, "people");
  }

  @Test
  void queriesMatchParquetAndReadOnlyTheRequiredFields() {
    onParquet = newSession();
    // Parquet's filters confuse the column `address.city` with the field address.city.
    onParquet.conf().set("spark.sql.parquet.filterPushdown", false);
    String files = directory.resolve("people").toString();
    onParquet.sql(DATA).write().parquet(files);
    onParquet.read().parquet(files).createOrReplaceTempView("people");
    SoftAssertions all = new SoftAssertions();
    all.assertThatCode(() -> check(CASES.get(0), fromChunks)).doesNotThrowAnyException();
    for (Case each : CASES) {
      SparkSession session = CASES.indexOf(each) % 2 == 0 ? fromRows : fromChunks;
      all.assertThatCode(() -> check(each, session)).as(each.sql()).doesNotThrowAnyException();
    }
    all.assertAll();

    // Scans of other fields of an array use the chunk column that the first scan built.
    Dataset<Row> pruned =
        fromChunks.sql("SELECT address.city, items.qty FROM people WHERE address.bio LIKE '_%_'");
    Dataset<Row> whole = fromChunks.sql("SELECT address, items FROM people");
    pruned.collectAsList();
    whole.collectAsList();
    assertThat(total(pruned, "rowsFromChunks")).isEqualTo(ROWS);
    assertThat(total(pruned, "bytesSent")).isPositive().isLessThan(total(whole, "bytesSent") / 5);
  }

  private static List<String> result(Dataset<Row> query) {
    return query.collectAsList().stream().map(Row::toString).sorted().toList();
  }

  private void check(Case query, SparkSession session) {
    List<String> expected = result(onParquet.sql(query.sql()));
    assertThat(expected).isNotEmpty();

    Dataset<Row> actual = session.sql(query.sql());
    assertThat(result(actual)).isEqualTo(expected);
    assertThat(SparkClusterTestBase.scansOf(actual).get(0).scan().description())
        .contains(query.scan());
  }

  @Test
  void chunksReflectRowChangesAndAddedFields() {
    fromChunks.conf().set("spark.sql.codegen.wholeStage", true);
    fromChunks.conf().set("spark.sql.codegen.factoryMode", "FALLBACK");
    fromChunks.sql("DELETE FROM people WHERE address.zip = 37");
    fromChunks.sql("ALTER TABLE people ADD COLUMN address.country STRING");
    fromChunks.sql("UPDATE people SET address.country = 'NZ' WHERE address.geo.lat = 0.25");
    fromChunks.sql(
        """
        MERGE INTO people p USING (SELECT 111 AS zip) s ON p.address.zip = s.zip
        WHEN MATCHED THEN UPDATE SET address.city = 'moved', nums = array(size(p.items))
        """);

    String sql =
        "SELECT id, address.city, address.country, nums, size(items) FROM people WHERE address.zip IN (37, 74, 111, 185)";
    awaitCondition(
        "chunks of the added field",
        Duration.ofMinutes(2),
        () -> {
          Dataset<Row> changed = fromChunks.sql(sql);
          assertThat(result(changed))
              .containsExactly(
                  "[2,city2,NZ,ArraySeq(2, null, 2),2]",
                  "[3,moved,null,ArraySeq(3),3]",
                  "[5,city0,null,ArraySeq(2, null, 2),1]");
          return total(changed, "rowsFromChunks") > 0 ? Optional.empty() : Optional.of("none");
        });
  }
}
