package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the system views of raw and transactional key-value pairs. */
class SparkKeyValuesIT extends SparkClusterTestBase {
  private static final List<String> KEYS = List.of("kv1", "kv2", "kv3", "kv4", "kv5", "kw");
  private static final String TEST_KEYS_FILTER = "string(key) LIKE 'kv%'";

  private AsyncClient client;

  @BeforeEach
  void connect() {
    disableCodegen();
    client = cluster().client();
  }

  private Dataset<Row> view(String name) {
    return read("system." + name, Map.of("batch.rows", "2"));
  }

  private static List<String> texts(Dataset<Row> pairs) {
    return pairs.selectExpr("string(key)", "string(value)").collectAsList().stream()
        .map(row -> row.mkString("="))
        .toList();
  }

  @Test
  void predicatesOnRawKeysBecomeRanges() {
    KEYS.forEach(key -> client.await(client.raw().put(Bytes.ofUtf8(key), Bytes.ofUtf8("r"))));
    Dataset<Row> some =
        view("raw_kv")
            .where(
                "key IN (binary('kv1'), binary('kv4')) OR (key > binary('kv2') AND key <="
                    + " binary('kv5'))");

    assertThat(texts(some)).containsExactly("kv1=r", "kv3=r", "kv4=r", "kv5=r");
    some.collectAsList();
    assertThat(metric(scanOf(some, "system.raw_kv"), "numOutputRows")).isEqualTo(4);
    assertThat(view("raw_kv").where(TEST_KEYS_FILTER).count()).isEqualTo(5);
    assertThatThrownBy(() -> read("system.raw_kv", Map.of("timestamp", "5")).count())
        .hasMessageContaining("are not versioned");
  }

  @Test
  void readsTransactionalPairsAtQueryTimestamp() {
    client.await(client.split(KeySpace.TRANSACTIONAL, List.of(Bytes.ofUtf8("kv4"))));
    commit("old");
    String then = Long.toString(client.await(client.timestamp()).value());
    commit("new");

    assertThat(texts(read("system.txn_kv", Map.of("timestamp", then)).where(TEST_KEYS_FILTER)))
        .hasSize(5)
        .allMatch(pair -> pair.endsWith("=old"));
    Dataset<Row> now = view("txn_kv").where(TEST_KEYS_FILTER);
    assertThat(texts(now)).containsExactly("kv1=new", "kv2=new", "kv3=new", "kv4=new", "kv5=new");
    String plan =
        now.crossJoin(read("tpch.part", Map.of())).queryExecution().executedPlan().toString();
    assertThat(plan).contains("ranges=[6B76..6B77]");
    List<String> timestamps =
        Pattern.compile("read timestamp=\\d+")
            .matcher(plan)
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(timestamps).hasSize(2).containsOnly(timestamps.get(0));
  }

  private void commit(String value) {
    client.transact(
        transaction -> {
          KEYS.forEach(key -> transaction.put(Bytes.ofUtf8(key), Bytes.ofUtf8(value)));
          return null;
        });
  }
}
