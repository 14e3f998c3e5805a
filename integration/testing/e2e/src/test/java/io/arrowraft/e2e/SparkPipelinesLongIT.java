package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's declarative pipeline with {@code spark-pipelines}. */
@Tag("nightly")
@ExtendWith(SharedTestCluster.Resolver.class)
class SparkPipelinesLongIT {
  private static final Path PAGE = SourceTree.resolve("integration/docs/spark/pipelines.md");

  private PySpark spark;
  private AsyncClient client;
  private Path project;
  private String command;

  @Test
  void runsIncrementallyAndWithFullRefresh(SharedTestCluster cluster, @TempDir Path directory)
      throws IOException {
    spark = PySpark.install(PySpark.DOCUMENTED_VERSION);
    spark.installPipelines();
    client = cluster.client();
    project = directory.resolve("project");
    command = block("bash").strip().replace("127.0.0.1:2379", cluster.pdAddress());
    Files.writeString(
        Files.createDirectories(project.resolve("transformations")).resolve("clicks.sql"),
        block("sql"));
    Files.writeString(
        project.resolve("spark-pipeline.yml"),
        block("yaml").replace("/var/lib/pipelines", directory.toString()));
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named("web.clicks")
                    .required("id", DataType.BIGINT)
                    .column("page", DataType.STRING)
                    .primaryKey("id")
                    .build()));

    put(1L, "/shop");
    put(2L, "/help");
    run("");
    assertThat(rows("web.shop_clicks")).containsExactly("[1, /shop]");
    assertThat(rows("web.clicks_by_page")).containsExactly("[/shop, 1]");

    client.await(
        client
            .tables()
            .alter()
            .addColumn("web.clicks", new ColumnDefinition("user", DataType.STRING, true))
            .thenCompose(SchemaJob::done));
    put(3L, "/shop", "ada");
    run("");
    assertThat(rows("web.shop_clicks")).containsExactly("[1, /shop, null]", "[3, /shop, ada]");
    assertThat(rows("web.clicks_by_page")).containsExactly("[/shop, 2]");

    put(1L, "/shop/tea", "bob");
    run(" --full-refresh-all");
    assertThat(rows("web.shop_clicks")).containsExactly("[1, /shop/tea, bob]", "[3, /shop, ada]");
    assertThat(rows("web.clicks_by_page"))
        .containsExactlyInAnyOrder("[/shop, 1]", "[/shop/tea, 1]");
  }

  private static String block(String language) throws IOException {
    Matcher block =
        Pattern.compile("(?s)```" + language + "\\n(.*?)```").matcher(Files.readString(PAGE));
    assertThat(block.find()).as("the page has a %s block", language).isTrue();
    return block.group(1);
  }

  private void run(String arguments) {
    ProgramResult run = spark.shell(project, command + arguments);
    run.success();
  }

  private void put(Object... values) {
    TableHandle clicks = client.await(client.tables().open("web.clicks"));
    client.await(client.retrying(transaction -> clicks.upsert(transaction, clicks.row(values))));
  }

  private List<String> rows(String table) {
    TableHandle handle = client.await(client.tables().open(table));
    return client
        .await(handle.scan(client.await(client.snapshot()), RowQuery.all(), 100))
        .rows()
        .stream()
        .map(stored -> stored.row().values().toString())
        .toList();
  }
}
