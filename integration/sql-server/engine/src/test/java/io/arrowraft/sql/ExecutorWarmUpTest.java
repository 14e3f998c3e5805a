package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ExecutorWarmUpTest {
  @Test
  void readsTableWithAnyKeyInServerAndChangesNothing() {
    try (TestSession sql = SqlFixture.session();
        TestSession warming = sql.another()) {
      sql.run(
          "CREATE TABLE t (`a``b` VARCHAR(9), day DATE, v BLOB, PRIMARY KEY (`a``b`, day))",
          "CREATE TABLE empty (id INT PRIMARY KEY)",
          "CREATE TABLE keyless (id INT)",
          "INSERT INTO t VALUES ('x', '2020-01-01', 'v'), ('y', '2020-01-02', NULL)");
      ExecutorWarmUp warmUp = new ExecutorWarmUp(warming.session(), Duration.ZERO);
      Function<String, TableSchema> schema =
          name -> SqlFixture.database().catalog().schema(sql.namespace() + "." + name);

      assertThat(warmUp.repeatQueries(schema.apply("empty"))).isFalse();
      assertThat(warmUp.repeatQueries(schema.apply("keyless"))).isFalse();
      assertThat(warmUp.repeatQueries(schema.apply("t"))).isTrue();

      assertThat(warming.session().inTransaction()).isFalse();
      assertThat(sql.rows("SELECT count(*) FROM t")).containsExactly("2");
    }
  }
}
