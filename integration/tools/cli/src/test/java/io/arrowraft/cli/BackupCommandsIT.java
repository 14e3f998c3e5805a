package io.arrowraft.cli;

import static io.arrowraft.cli.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the arguments and output of {@code backup} and {@code restore}. */
class BackupCommandsIT {
  @Test
  void restoresTableUnderAnotherName(@TempDir Path directory) {
    try (OneStoreCluster cluster = new OneStoreCluster(directory);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      TableHandle table =
          client
              .tables()
              .handle(
                  client.await(
                      client
                          .tables()
                          .createTable(
                              TableDefinition.named("shop.notes")
                                  .column("text", DataType.STRING)
                                  .build())));
      String backups = directory.resolve("backups").toString();
      String pd = "--pd=" + cluster.pdAddress();
      client.await(table.autoCommit().insert(table.row("first")));
      assertThat(run(0, "backup", backups, pd, "--table=shop.notes", "--hold=2d"))
          .contains("backup 1", "full", "1 row,");
      client.await(table.autoCommit().insert(table.row("second")));
      client.await(client.placement().advanceGcSafePoint(client.await(client.timestamp())));
      assertThat(run(0, "backup", backups, pd, "--table=shop.notes", "--hold=1h"))
          .contains("backup 2", "incremental", "2 rows");
      assertThat(run(0, "backup", backups, pd, "--table=shop.notes", "--full"))
          .contains("backup 3", "full");

      assertThat(run(0, "restore", backups, "--list")).hasLineCount(3);
      assertThat(run(0, "restore", backups, "--check")).contains("Verified all files");
      assertThat(run(1, "restore", backups, pd)).contains("already has shop.notes", "--as");
      run(0, "restore", backups, pd, "--backup=1", "--as=old.notes");
      TableHandle old = client.await(client.tables().open("old.notes"));
      assertThat(client.await(old.scan(client.await(client.snapshot()), RowQuery.all(), 10)).rows())
          .extracting(StoredRow::row)
          .containsExactly(table.row("first"));
    }
  }

  @Test
  void everyCommandRejectsAUrlAsAPath() {
    for (String url :
        List.of("s3://bucket/x", "gs://b", "hdfs:/x", "file:x", "file:///x", "me@host:/x")) {
      for (String command :
          List.of(
              "up --data=",
              "pd --data=",
              "store run --data=",
              "store add --data=",
              "store drain 1 --data=")) {
        assertThat(run(2, (command + url).split(" ", -1)))
            .contains("'" + url + "' looks like a URL");
      }
      for (String command :
          url.startsWith("s3:") ? List.<String>of() : List.of("backup", "restore")) {
        assertThat(run(2, command, url)).contains("is not supported", "s3://bucket/prefix");
      }
      assertThat(run(1, "pd", "--config-check", "--set", "data-dir=" + url))
          .contains(url, "not a URL");
      assertThat(run(1, "store", "run", "--set", "storage.data-dir=" + url))
          .contains(url, "not a URL");
      assertThat(Path.of(url).getName(0)).doesNotExist();
    }
    assertThat(run(1, "restore", "backup-2026-01-01T10:30", "--list"))
        .contains("does not exist. Specify a directory");
  }

  @Test
  void reportsInvalidArguments(@TempDir Path empty) {
    assertThat(run(2, "backup", "dir", "--hold=long")).contains("\"long\"");
    assertThat(run(2, "backup", "dir", "--table=notes")).contains("namespace.name");
    assertThat(run(2, "backup", "dir", "--rate-limit=50")).contains("at least 16KiB");
    assertThat(run(2, "restore")).contains("Missing the backup directory");
    assertThat(run(2, "restore", "dir", "--abort")).contains("--abort accepts only");
    assertThat(run(1, "restore", empty.toString(), "--check"))
        .contains(empty + " contains no backup");
  }
}
