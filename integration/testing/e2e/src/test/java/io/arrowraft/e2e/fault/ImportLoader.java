package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.await;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;

/** An application that populates a table by bulk import and prints its progress. */
final class ImportLoader {
  static final String TABLE = "load.things";
  static final long ROWS = 150_000;

  /** Prefix of a progress line, followed by the number of imported rows. */
  static final String PROGRESS = "imported ";

  static final String DONE = "done ";

  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  /**
   * Import options with small slices and regions, so that many of them are imported both before and
   * after any fault.
   */
  private static final ImportOptions OPTIONS =
      new ImportOptions(
          false,
          128 << 10,
          2,
          32 << 10,
          3 << 20,
          256 << 20,
          Optional.empty(),
          Duration.ofMinutes(3),
          false);

  private ImportLoader() {}

  /**
   * @param args the placement driver's address, and whether to resume an earlier run
   */
  public static void main(String[] args) {
    ImportOptions options = Boolean.parseBoolean(args[1]) ? OPTIONS.resuming() : OPTIONS;
    try (AsyncClient client = connect(args[0])) {
      TableHandle table = client.await(client.tables().open(TABLE));
      long count =
          client.await(
              table
                  .bulk()
                  .importRows(
                      rows(table),
                      options,
                      progress -> {
                        System.out.println(PROGRESS + progress);
                        System.out.flush();
                      }),
              TIMEOUT);
      System.out.println(DONE + count);
    }
  }

  /**
   * Connects to the cluster with retries, because a cold JVM on a CPU-starved machine can exceed
   * the client's connect timeout.
   */
  private static AsyncClient connect(String pdAddress) {
    return await("a connection", CONNECT_TIMEOUT)
        .ignoreExceptionsInstanceOf(RoutingException.class)
        .until(() -> AsyncClient.connect(ClientOptions.of(pdAddress)), Objects::nonNull);
  }

  static TableDefinition definition() {
    return TableDefinition.named(TABLE)
        .required("id", DataType.BIGINT)
        .required("code", DataType.STRING)
        .required("group", DataType.BIGINT)
        .required("text", DataType.STRING)
        .primaryKey("id")
        .uniqueIndex("by_code", "code")
        .index("by_group", "group")
        .build();
  }

  private static Iterator<Row> rows(TableHandle table) {
    return LongStream.range(0, ROWS)
        .mapToObj(id -> table.row(id, code(id), group(id), text(id)))
        .iterator();
  }

  /** Returns a unique code that sorts differently from the ids. */
  static String code(long id) {
    return Long.toHexString(Long.reverse(id)) + "-" + id;
  }

  static long group(long id) {
    return id % 97;
  }

  static String text(long id) {
    return "the text of the thing with the number " + id;
  }
}
