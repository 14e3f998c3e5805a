package io.arrowraft.spark.extensions.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.table.TableName;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import org.apache.spark.sql.execution.datasources.v2.AppendDataExec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CacheRulesTest extends RuleTestBase {
  private static final String QUERY = "SELECT * FROM shop.shop.customers";

  @AfterEach
  void clear() {
    cluster.safePoint = 0;
    session.catalog().clearCache();
  }

  private InMemoryRelation cache() {
    session.sql(QUERY).cache();
    return (InMemoryRelation) input(QUERY);
  }

  @Test
  void keepsACacheWhoseTimestampIsReadable() {
    InMemoryRelation cache = cache();

    assertThat(new ExpiredCacheRule().apply(cache)).isSameAs(cache);
  }

  @Test
  void replacesIncompleteCacheWhoseTimestampWasGarbageCollected() {
    InMemoryRelation expired = cache();
    cluster.safePoint = cluster.timestamp();
    assertThat(CacheExpiry.hasExpired(expired)).isTrue();

    InMemoryRelation renewed = (InMemoryRelation) applied(new ExpiredCacheRule(), expired);

    assertThat(CacheExpiry.hasExpired(renewed)).isFalse();
    assertThat(renewed.output()).isEqualTo(expired.output());
  }

  @Test
  void doesNotRefreshCacheWithUserSpecifiedTimestamp() {
    String past = QUERY + " VERSION AS OF " + cluster.timestamp();
    session.sql(past).cache();
    InMemoryRelation cache = (InMemoryRelation) input(past);
    cluster.safePoint = cluster.timestamp();

    assertThat(CacheExpiry.hasExpired(cache)).isFalse();
  }

  @Test
  void uncachesAllQueriesOfATable() {
    cache();

    Uncache.table("shop", TableName.parse("shop.customers"));

    assertThat(Trees.nodes(input(QUERY), InMemoryRelation.class)).isEmpty();
  }

  @Test
  void failedCacheRefreshDoesNotFailWrite() {
    session.sql(QUERY).cache();
    LogicalPlan insert = input("INSERT INTO customers VALUES (500, 'a')");
    AppendDataExec planned =
        (AppendDataExec) new RecacheStrategy(table -> true).apply(insert).head();
    // From now on the cached query cannot be planned.
    option("batch.rows", "not a number");

    assertThatCode(planned.refreshCache()::apply).doesNotThrowAnyException();
    assertThat(session.sharedState().cacheManager().isEmpty()).isTrue();
  }

  @Test
  void recacheStrategyIgnoresReadQueriesAndWritesToNonConnectorTables() {
    LogicalPlan insert = input("INSERT INTO customers VALUES (500, 'a')");

    assertThat(new RecacheStrategy(table -> false).apply(insert).isEmpty()).isTrue();
    assertThat(new RecacheStrategy(table -> true).apply(input(QUERY)).isEmpty()).isTrue();
  }
}
