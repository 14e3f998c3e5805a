package io.arrowraft.spark.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.spark.TikvSource;
import io.arrowraft.spark.planner.options.JdbcOptions;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.execution.datasources.jdbc.JDBCOptions;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JdbcOptionsTest {
  private static String table(Map<String, String> options) {
    var table = new TikvSource().extractIdentifier(new CaseInsensitiveStringMap(options));
    return table.namespace()[0] + "." + table.name();
  }

  private static List<String> addresses(Map<String, String> options) {
    return TikvReadOptions.pdAddresses(
        JdbcOptions.withAddressesOfUrl(new CaseInsensitiveStringMap(options)));
  }

  @ParameterizedTest
  @CsvSource({
    "tikv://pd:1/shop, orders, shop.orders",
    "tikv://pd:1/shop, crm.leads, crm.leads",
    "tikv://pd:1/shop, `order items`, shop.order items",
    "tikv://pd:1/, `shop`.`order`, shop.order",
    "tikv://pd:1, shop.orders, shop.orders"
  })
  void resolvesTableInNamespaceOfUrl(String url, String table, String expected) {
    assertThat(table(Map.of("url", url, "dbtable", table))).isEqualTo(expected);
  }

  @Test
  void takesAddressesFromUrl() {
    assertThat(addresses(Map.of("url", "tikv://a:1,b:2/shop"))).containsExactly("a:1", "b:2");
  }

  @Test
  void rejectsContradictingOptions() {
    assertThatThrownBy(() -> addresses(Map.of("url", "tikv://a:1", "pd.addresses", "b:2")))
        .hasMessageContaining("Two different clusters");
    assertThatThrownBy(() -> table(Map.of("dbtable", "a.b", "path", "a.c")))
        .hasMessageContaining("a.b in option 'dbtable' and a.c in load(...)");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:mysql://db/shop",
        "tikv://pd:1/shop?password=secret",
        "tikv://me:secret@pd:1"
      })
  void rejectsOtherUrlsWithoutShowingThem(String url) {
    assertThatThrownBy(() -> table(Map.of("url", url, "dbtable", "shop.orders")))
        .hasMessageContaining("tikv://127.0.0.1:2379/shop")
        .hasMessageNotContaining("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(SELECT * FROM shop.orders) o", "a JOIN shop.b USING (id)", "a,shop.b"})
  void rejectsQueryAsTable(String query) {
    assertThatThrownBy(() -> table(Map.of("dbtable", query))).hasMessageContaining("spark.sql(");
  }

  @Test
  void ignoresPasswordOfReadButRejectsThatOfCatalog() {
    assertThat(table(Map.of("dbtable", "a.b", "user", "me", "password", "p"))).isEqualTo("a.b");
    assertThatThrownBy(
            () -> TikvReadOptions.of(new CaseInsensitiveStringMap(Map.of("password", "p"))))
        .hasMessageContaining("Unknown option 'password'");
  }

  @Test
  void acceptsOrExplainsEveryOptionOfSparksJdbcSource() throws ReflectiveOperationException {
    List<String> rejected = new ArrayList<>();
    for (Method constant : JDBCOptions.class.getMethods()) {
      if (constant.getName().matches("JDBC_(?!URL|TABLE_NAME).*")) {
        String option = (String) constant.invoke(null);
        Throwable failure = catchThrowable(() -> table(Map.of("dbtable", "a.b", option, "true")));
        if (failure != null) {
          assertThat(failure).hasMessageContaining("JDBC's option '%s' is not supported.", option);
          rejected.add(option);
        }
      }
    }
    assertThat(rejected).contains("query", "customSchema").doesNotContain("driver", "fetchsize");
  }
}
