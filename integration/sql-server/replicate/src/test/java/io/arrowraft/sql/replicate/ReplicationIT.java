package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.ReferenceServer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The whole life of one replication. {@link ReplicationCasesIT} has the details. */
class ReplicationIT {
  @Test
  void copiesFollowsAndPromotesADatabase() throws Exception {
    ReferenceServer server = ReferenceServer.newMariaDb();
    try (ReplicatedDatabase shop = new ReplicatedDatabase(server)) {
      shop.run(
          "CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(20) CHARSET latin1 UNIQUE)",
          "CREATE TABLE orders (id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, customer INT, total DECIMAL(8,2),"
              + " FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE)",
          "INSERT INTO customers (name) VALUES ('Zoë'), ('Bo')",
          "INSERT INTO orders (customer, total) VALUES (1, 9.5), (2, 20)");
      CompletableFuture<Void> process = shop.start();
      shop.awaitCurrent();
      shop.run(
          "INSERT INTO customers (name) VALUES ('€ve'), ('Gone')",
          "ALTER TABLE orders ADD paid BOOL NOT NULL DEFAULT TRUE, ADD INDEX (total)",
          "INSERT INTO orders VALUES (NULL, 3, 1, FALSE)",
          "DELETE FROM customers WHERE id IN (2, 4)");
      shop.assertEqual();
      assertThat(shop.takeCopiedAgain()).isEmpty();

      for (String write :
          List.of(
              "INSERT INTO customers (name) VALUES ('x')",
              "DELETE FROM orders",
              "SELECT * FROM orders FOR UPDATE",
              "TRUNCATE orders",
              "ALTER TABLE orders ADD x INT",
              "RENAME TABLE orders TO o",
              "DROP TABLE orders",
              "DROP DATABASE " + shop.namespace,
              "CREATE TABLE child (c INT, FOREIGN KEY (c) REFERENCES customers (id))")) {
        assertThatThrownBy(() -> shop.replica.run(write), write).hasMessageContaining("replica");
      }
      AsyncClient client = SqlFixture.engine().context().client();
      TableHandle customers = client.await(client.tables().open(shop.namespace + ".customers"));
      assertThatThrownBy(
              () ->
                  customers
                      .bulk()
                      .importRows(
                          Collections.emptyIterator(), ImportOptions.defaults(), rows -> {}))
          .hasMessageContaining("read-only replica");
      shop.replica.run(
          "CREATE TABLE own LIKE customers", "INSERT INTO own SELECT * FROM customers");

      Promotion.awaitCurrent(client, shop.options(), Duration.ofMinutes(1));
      Promotion.promote(client, shop.options());
      assertThatThrownBy(() -> process.get(1, TimeUnit.MINUTES)).hasMessageContaining("promoted");
      assertThat(shop.replica.run("INSERT INTO customers (name) VALUES ('New')").generatedKey())
          .isEqualTo(5);
      shop.replica.run("DELETE FROM customers WHERE id = 1");
      assertThat(shop.replica.rows("SELECT * FROM orders")).containsExactly("3|3|1.00|0");
    } finally {
      server.kill();
    }
  }
}
