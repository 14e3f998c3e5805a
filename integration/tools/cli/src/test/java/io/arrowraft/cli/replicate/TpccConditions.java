package io.arrowraft.cli.replicate;

import java.util.List;
import java.util.Optional;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.SparkSession;

/**
 * Checks the consistency conditions of TPC-C (clause 3.3.2) in one Spark query, and thus at one
 * snapshot. Condition 11 is omitted, because it holds only before the first delivery.
 */
final class TpccConditions implements AutoCloseable {
  private static final String QUERY =
      """
      WITH lines AS (
        SELECT ol_d_id AS o_d_id, ol_o_id AS o_id, count(*) AS lines, count(ol_delivery_d) AS delivered,
          sum(if(ol_delivery_d IS NULL, 0, ol_amount)) AS amount
        FROM order_line GROUP BY 1, 2),
      joined AS (
        SELECT * FROM orders FULL JOIN lines USING (o_d_id, o_id)
        FULL JOIN (SELECT no_d_id AS o_d_id, no_o_id AS o_id, no_o_id FROM new_order) USING (o_d_id, o_id)),
      districts AS (
        SELECT * FROM district
        LEFT JOIN (
          SELECT o_d_id AS d_id, max(o_id) AS last, min(no_o_id) AS first_new, max(no_o_id) AS last_new,
            count(no_o_id) AS new_orders, sum(o_ol_cnt) AS ordered, sum(lines) AS lines
          FROM joined GROUP BY 1) USING (d_id)
        LEFT JOIN (SELECT h_d_id AS d_id, sum(h_amount) AS paid FROM history GROUP BY 1) USING (d_id)),
      customers AS (
        SELECT * FROM customer
        LEFT JOIN (SELECT o_d_id AS c_d_id, o_c_id AS c_id, sum(amount) AS amount FROM joined GROUP BY 1, 2)
          USING (c_d_id, c_id)
        LEFT JOIN (SELECT h_c_d_id AS c_d_id, h_c_id AS c_id, sum(h_amount) AS paid FROM history GROUP BY 1, 2)
          USING (c_d_id, c_id)),
      conditions (number, holds) AS (
        SELECT stack(2, 1, w_ytd = ytd, 8, w_ytd = paid)
        FROM warehouse, (SELECT sum(d_ytd) AS ytd, sum(paid) AS paid FROM districts)
        UNION ALL
        SELECT stack(4, 2, d_next_o_id - 1 = last AND last = last_new, 3, last_new - first_new + 1 = new_orders,
          4, ordered = lines, 9, d_ytd = paid) FROM districts
        UNION ALL
        SELECT stack(3, 5, (o_carrier_id IS NULL) = (no_o_id IS NOT NULL), 6, o_ol_cnt = lines,
          7, delivered = if(o_carrier_id IS NULL, 0, lines)) FROM joined
        UNION ALL
        SELECT stack(2, 10, c_balance = amount - paid, 12, c_balance + c_ytd_payment = amount) FROM customers)
      SELECT concat(number, if(every(holds IS TRUE), ' holds', ' is violated')) FROM conditions GROUP BY number""";

  private final SparkSession spark;
  private final String namespace;

  /** Starts Spark for a database with one warehouse. */
  TpccConditions(String pdAddress, String namespace) {
    this.namespace = namespace;
    spark =
        SparkSession.builder()
            .master("local[2]")
            .config("spark.ui.enabled", false)
            .config("spark.driver.host", "127.0.0.1")
            .config("spark.sql.shuffle.partitions", 2)
            .config("spark.sql.catalog.tikv", "io.arrowraft.spark.TikvCatalog")
            .config("spark.sql.catalog.tikv.pd.addresses", pdAddress)
            .getOrCreate();
  }

  /** Returns the outcome of each condition, or empty if a table is hidden or the store is down. */
  Optional<List<String>> check() {
    try {
      spark.sql("USE tikv." + namespace);
      return Optional.of(spark.sql(QUERY).as(Encoders.STRING()).collectAsList());
    } catch (Exception failure) {
      if (!(failure instanceof SparkThrowable)) {
        throw failure;
      }
      System.out.println(
          "Spark could not check a snapshot: "
              + failure.getMessage().lines().findFirst().orElse(""));
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    spark.stop();
  }
}
