package io.arrowraft.embedded.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Starts a cluster for a test class, and gives each test an unused table name. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ApiTestBase {
  record Item(String sku, int stock, BigDecimal price) {
    Item(String sku, int stock, int price) {
      this(sku, stock, BigDecimal.valueOf(price).setScale(2));
    }

    Item withStock(int count) {
      return new Item(sku, count, price);
    }
  }

  EmbeddedCluster cluster;
  Database db;
  String name;
  private int tests;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
    db = cluster.connect();
  }

  @BeforeEach
  void chooseName() {
    name = "api.t" + ++tests;
  }

  @AfterAll
  void stop() {
    db.close();
    cluster.check();
    cluster.close();
  }

  TableDefinition.Builder define() {
    return TableDefinition.named(name);
  }

  <T> Table<T> create(TableDefinition.Builder definition, Class<T> rowClass) {
    db.catalog().createTable(definition.build());
    return db.table(name, rowClass);
  }

  Table<Item> items() {
    return create(
        define()
            .required("sku", DataType.STRING)
            .column("stock", DataType.INTEGER)
            .column("price", DataType.decimal(10, 2))
            .primaryKey("sku")
            .index("by_price", "price"),
        Item.class);
  }

  static void assertFails(ThrowingCallable call, ErrorCode code, String... messageParts) {
    assertThatThrownBy(call)
        .isInstanceOf(ArrowraftException.class)
        .hasMessageContainingAll(messageParts.length == 0 ? new String[] {""} : messageParts)
        .extracting(failure -> ((ArrowraftException) failure).code())
        .isEqualTo(code);
  }
}
