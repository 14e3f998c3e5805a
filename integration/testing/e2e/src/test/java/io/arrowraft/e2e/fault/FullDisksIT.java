package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.e2e.LocalCluster;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster whose only disk is nearly full. */
@Tag("nightly")
class FullDisksIT {
  private static final int DISK_MIB = 4_096;

  /** Four fifths of the 5% below which a store rejects new data. */
  private static final long FREE_BYTES = ((long) DISK_MIB << 20) / 25;

  private static final List<String> TABLES = List.of("deleted", "truncated", "dropped", "sparked");
  private static final int ROWS = 500;
  private static final int ROW_BYTES = 40_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path directory;
  private int ballastFiles;

  @Test
  void deletionsSucceedAndFreeSpaceWhileInsertsAreRejected() throws Exception {
    try (LoopDisk disk = disk();
        LocalCluster cluster = LocalCluster.startWithSql(disk.path().resolve("cluster"), 1);
        Connection root = connect(cluster, "root", "");
        Statement sql = root.createStatement()) {
      load(root, sql);
      long loaded = (long) TABLES.size() * ROWS * ROW_BYTES;
      Path store = disk.path().resolve("cluster/store-1");
      // The store's first reaction is a flush.
      fill(disk);
      awaitCondition("a flush", TIMEOUT, () -> unless(tableBytes(store) > loaded, store));
      assertInsertIsRejected(disk, sql);

      assertThat(sql.executeUpdate("DELETE FROM d.deleted WHERE id > 0")).isEqualTo(ROWS - 1);
      sql.execute("TRUNCATE TABLE d.truncated");
      sql.execute("DROP TABLE d.dropped");
      sql.execute("CREATE USER ann IDENTIFIED BY 'secret'");
      connect(cluster, "ann", "secret").close();
      try (Database database = Arrowraft.connect(cluster.pdAddress())) {
        assertThat(database.table("d.deleted").delete(0)).isTrue();
      }
      command(cluster, "backup", directory.resolve("backup").toString());
      deleteWithSpark(cluster);
      try (ResultSet left =
          sql.executeQuery("SELECT (SELECT count(*) FROM d.deleted), count(*) FROM d.sparked")) {
        assertThat(left.next()).isTrue();
        assertThat(List.of(left.getInt(1), left.getInt(2))).containsExactly(0, 1);
      }
      assertInsertIsRejected(disk, sql);

      command(cluster, "ctl", "config", "set", "gc.gc-life-time", "1s");
      command(cluster, "ctl", "config", "set", "gc.gc-run-interval", "1s");
      awaitCondition(
          "the space to be freed",
          TIMEOUT,
          () -> {
            command(cluster, "ctl", "dropped", "--reclaim");
            return unless(tableBytes(store) < loaded / 2, store);
          });
      awaitCondition("an insert", TIMEOUT, () -> insert(sql));
    }
  }

  private static void load(Connection root, Statement sql) throws SQLException {
    sql.execute("CREATE DATABASE d");
    Random random = new Random(1);
    for (String table : TABLES) {
      sql.execute(
          "CREATE TABLE d.%s (id INT PRIMARY KEY, a INT, b INT, v BLOB, KEY (a), UNIQUE KEY (b))"
              .formatted(table));
      try (PreparedStatement insert =
          root.prepareStatement("INSERT INTO d." + table + " VALUES (?, ?, ?, ?)")) {
        for (int id = 0; id < ROWS; id++) {
          byte[] value = new byte[ROW_BYTES];
          random.nextBytes(value);
          for (int column = 1; column <= 3; column++) {
            insert.setInt(column, id);
          }
          insert.setBytes(4, value);
          insert.addBatch();
          if (id % 100 == 99) {
            insert.executeBatch();
          }
        }
      }
    }
  }

  private static void deleteWithSpark(LocalCluster cluster) throws IOException {
    try (SparkSession spark =
        SparkSession.builder()
            .master("local[2]")
            .config("spark.ui.enabled", "false")
            .config("spark.sql.shuffle.partitions", "2")
            .config("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog")
            .config("spark.sql.catalog.c.pd.addresses", cluster.pdAddress())
            .getOrCreate()) {
      spark.sql("DELETE FROM c.d.sparked WHERE a > 0");
    }
  }

  private void assertInsertIsRejected(LoopDisk disk, Statement sql) {
    // The store measures the disk periodically.
    awaitCondition(
        "a rejected insert",
        TIMEOUT,
        () -> {
          fill(disk);
          return insert(sql).filter(error -> error.contains("Delete data")).isPresent()
              ? Optional.empty()
              : Optional.of("inserts succeed");
        });
  }

  private static Optional<String> insert(Statement sql) {
    try {
      sql.execute("REPLACE INTO d.truncated VALUES (-1, -1, -1, '')");
      return Optional.empty();
    } catch (SQLException rejected) {
      System.out.println(rejected.getMessage());
      return Optional.of(rejected.getMessage());
    }
  }

  private void fill(LoopDisk disk) {
    long excess = disk.path().toFile().getUsableSpace() - FREE_BYTES;
    if (excess > 1 << 20) {
      Path ballast = disk.path().resolve("ballast-" + ballastFiles++);
      HostCommands.run("fallocate", "-l", Long.toString(excess), ballast.toString());
    }
  }

  private static long tableBytes(Path store) {
    return Stream.of(store.resolve("data").toFile().listFiles())
        .filter(file -> file.getName().endsWith(".sst"))
        .mapToLong(File::length)
        .sum();
  }

  private static Optional<String> unless(boolean condition, Path store) {
    return condition ? Optional.empty() : Optional.of(tableBytes(store) + " bytes in SST files");
  }

  private void command(LocalCluster cluster, String... arguments) {
    List<Object> command = new ArrayList<>(List.of(SourceTree.launcher()));
    command.addAll(List.of(arguments));
    command.add("--pd=" + cluster.pdAddress());
    Program.of(command.toArray()).in(directory).run().success();
  }

  private static Connection connect(LocalCluster cluster, String user, String password)
      throws SQLException {
    String url =
        "jdbc:mysql://127.0.0.1:%d/?allowPublicKeyRetrieval=true&rewriteBatchedStatements=true&useServerPrepStmts=true";
    return DriverManager.getConnection(url.formatted(cluster.sqlPort()), user, password);
  }

  private LoopDisk disk() {
    try {
      return LoopDisk.open(directory.resolve("loop"), DISK_MIB, DISK_MIB / 4);
    } catch (HostCommands.DeniedException denied) {
      assumeTrue(false, "NOTICE: full disks are not tested: " + denied.getMessage());
      throw denied;
    }
  }
}
