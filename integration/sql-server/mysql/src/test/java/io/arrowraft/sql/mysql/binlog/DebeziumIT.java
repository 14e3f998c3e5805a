package io.arrowraft.sql.mysql.binlog;

import static io.arrowraft.sql.mysql.MySqlFixture.rows;
import static io.arrowraft.sql.mysql.MySqlFixture.run;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.sql.execute.route.spark.SparkApplication;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.ChildJvm;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Streams to Kafka with Debezium in Kafka Connect, and rebuilds the tables from the topics. Each
 * change must continue from the row that the previous one left.
 */
@Tag("nightly")
class DebeziumIT {
  private static final Path POM =
      SourceTree.resolve("integration/sql-server/mysql/src/test/debezium/pom.xml");
  private static final Path LIBRARIES = Path.of("target", "debezium").toAbsolutePath();
  private static final String CLASS_PATH = LIBRARIES + "/*";
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Program KAFKA_JVM =
      ChildJvm.java("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx768m")
          .withArguments("-cp", CLASS_PATH)
          .withTimeout(WAIT_MAX);

  @TempDir Path directory;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void snapshotAndStreamRebuildTheTablesAcrossRestarts() throws Exception {
    Program.installed("mvn")
        .runOrSkip(
            "-B",
            "-q",
            "-f",
            POM.toString(),
            "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies",
            "-DoutputDirectory=" + LIBRARIES);
    String broker = "127.0.0.1:" + FreePorts.one();
    try (LoggedDatabase db = new LoggedDatabase();
        RunningProgram kafka = kafka(broker);
        SparkApplication application = new SparkApplication(SqlFixture.settings())) {
      run(db.sql, db.example("sql title=\"On Arrowraft\"").split(";"));
      SparkSession spark = BinlogReplicaIT.spark(application);
      spark.sql("USE source." + db.name);
      spark.sql(
          "CREATE TABLE events (id INT NOT NULL, name STRING, tags ARRAY<INT>) TBLPROPERTIES ('primary-key' = 'id')");
      String events = "events SELECT id, concat('é', id), array(id) FROM range(%d, %d, 1, 2)";
      spark.sql("INSERT INTO " + events.formatted(0, 100));
      Path connector =
          write("connector", db.example("properties").replace("127.0.0.1:9092", broker));
      try (Transfers transfers = new Transfers(db);
          RunningProgram consumer = consumer(broker, db.name)) {
        try (RunningProgram connect = connect(broker, connector)) {
          awaitChanges(connect, () -> consumer.output().contains("\"op\":\"u\""));
          spark.sql("UPDATE events SET name = 'x' WHERE id % 3 = 0");
          transfers.whilePaused(() -> assertStreamed(db, connect, consumer));
          // An orderly stop stores the offsets, so that no change is repeated.
          connect.terminate();
        }
        db.startWriter(settings -> settings);
        spark.sql("INSERT OVERWRITE " + events.formatted(50, 300));
        run(
            db.sql,
            "ALTER TABLE events ADD n INT NOT NULL DEFAULT 1 AFTER id, RENAME COLUMN name TO label, ADD INDEX (n)",
            "UPDATE events SET n = 2",
            "DELETE FROM events WHERE id > 200");
        try (RunningProgram connect = connect(broker, connector)) {
          transfers.awaitMore();
          transfers.whilePaused(() -> assertStreamed(db, connect, consumer));
        }
      }
      assertThat(kafka.isAlive()).isTrue();
    }
  }

  private Path write(String name, String properties) throws IOException {
    return Files.writeString(directory.resolve(name + ".properties"), properties);
  }

  private RunningProgram kafka(String broker) throws Exception {
    String settings =
        write(
                "kafka",
                """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://%s,CONTROLLER://127.0.0.1:%d
        controller.quorum.voters=1@127.0.0.1:%<d
        controller.listener.names=CONTROLLER
        log.dirs=%s
        log.cleaner.dedupe.buffer.size=4194304
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        """
                    .formatted(broker, FreePorts.one(), directory.resolve("kafka")))
            .toString();
    KAFKA_JVM
        .run("kafka.tools.StorageTool", "format", "-t", "arrowraft-test-cluster", "-c", settings)
        .success();
    return KAFKA_JVM.start("kafka.Kafka", settings);
  }

  private RunningProgram connect(String broker, Path connector) throws IOException {
    Path worker =
        write(
            "worker",
            """
        bootstrap.servers=%s
        listeners=http://127.0.0.1:0
        plugin.discovery=service_load
        offset.storage.file.filename=%s
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter.schemas.enable=false
        """
                .formatted(broker, directory.resolve("offsets")));
    return KAFKA_JVM.start(
        "org.apache.kafka.connect.cli.ConnectStandalone", worker.toString(), connector.toString());
  }

  private RunningProgram consumer(String broker, String database) throws IOException {
    return KAFKA_JVM.start(
        "-Dfile.encoding=UTF-8",
        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
        "org.apache.kafka.tools.consumer.ConsoleConsumer",
        "--bootstrap-server",
        broker,
        "--from-beginning",
        "--include",
        "arrowraft[.]" + database + "[.].*",
        "--consumer-property",
        "metadata.max.age.ms=1000");
  }

  private static void awaitChanges(RunningProgram connect, Callable<Boolean> condition)
      throws Exception {
    await("the changes have arrived; see " + connect.log(), WAIT_MAX)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              assertThat(connect.output().lines().filter(line -> line.contains("] ERROR ")))
                  .as("errors in %s", connect.log())
                  .isEmpty();
              return condition.call();
            });
  }

  private static Void assertStreamed(
      LoggedDatabase db, RunningProgram connect, RunningProgram consumer) throws Exception {
    Map<String, List<String>> expected = new TreeMap<>();
    for (String table : rows(db.sql, "SHOW TABLES")) {
      expected.put(table, rows(db.sql, "SELECT * FROM " + table + " ORDER BY id"));
    }
    awaitChanges(connect, () -> replay(consumer.output()).equals(expected));
    return null;
  }

  private static Map<String, List<String>> replay(String messages) throws IOException {
    Map<String, SortedMap<Integer, JsonNode>> tables = new TreeMap<>();
    // The consumer starts over when it finds a topic. A change that is sent twice has two times.
    for (String line :
        messages
            .lines()
            .filter(each -> each.startsWith("{") && each.endsWith("}"))
            .distinct()
            .toList()) {
      JsonNode change = JSON.readTree(line);
      SortedMap<Integer, JsonNode> table =
          tables.computeIfAbsent(change.at("/source/table").asText(), absent -> new TreeMap<>());
      JsonNode before = change.path("before");
      JsonNode after = change.path("after");
      if (change.get("op").asText().equals("t")) {
        table.clear();
      }
      if (before.isObject()) {
        JsonNode known = table.remove(before.get("id").asInt());
        assertThat(known).as(line).isNotNull();
        known.properties().stream()
            .filter(column -> before.has(column.getKey()))
            .forEach(
                column ->
                    assertThat(before.get(column.getKey())).as(line).isEqualTo(column.getValue()));
      }
      if (after.isObject()) {
        assertThat(table.put(after.get("id").asInt(), after)).as(line).isNull();
      }
    }
    Map<String, List<String>> rows = new TreeMap<>();
    tables.forEach(
        (name, table) ->
            rows.put(
                name,
                table.values().stream()
                    .map(
                        row ->
                            row.valueStream()
                                .map(JsonNode::asText)
                                .collect(Collectors.joining("|")))
                    .toList()));
    return rows;
  }
}
