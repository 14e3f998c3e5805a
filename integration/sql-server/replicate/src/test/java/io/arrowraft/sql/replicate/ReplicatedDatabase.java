package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.arrowraft.sql.replicate.source.SourcePosition;
import io.arrowraft.sql.replicate.source.SourceServer;
import io.arrowraft.sql.replicate.source.TableSelection;
import io.arrowraft.sql.replicate.state.ReplicaCatalog;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.testkit.ReferenceServer;
import io.arrowraft.testkit.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionTimeoutException;

/** A new database of a real server, and its replica in the cluster of {@link SqlFixture}. */
final class ReplicatedDatabase implements AutoCloseable {
  static final String PASSWORD = "pass word";
  private static final Duration WAIT_MAX =
      Duration.ofSeconds(Long.getLong("replicate.wait.seconds", 120));

  final String namespace = SqlFixture.newNamespace();
  final String database = "source_" + namespace;
  final TestSession replica = SqlFixture.session(SqlFixture.engine(), Dialect.MYSQL, namespace);
  final List<String> notes = new CopyOnWriteArrayList<>();
  private final AsyncClient client = SqlFixture.engine().context().client();
  private final List<Replicator> replicators = new ArrayList<>();
  private final List<CompletableFuture<Void>> runs = new ArrayList<>();
  private ReferenceServer server;
  private SourceServer source;
  private List<String> exclude = List.of();

  /** Creates the database, and a user with only the privileges that the manual lists. */
  ReplicatedDatabase(ReferenceServer server) {
    connect(server);
    run(
        "CREATE DATABASE " + database,
        "USE " + database,
        "CREATE USER %s IDENTIFIED BY '%s'".formatted(namespace, PASSWORD),
        "GRANT RELOAD, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO " + namespace,
        "GRANT SELECT ON %s.* TO %s".formatted(database, namespace));
  }

  private void connect(ReferenceServer other) {
    server = other;
    source = root();
    run("SET sql_mode = DEFAULT");
  }

  /** Makes another server, which has the database, the source of later statements and processes. */
  void failOverTo(ReferenceServer other) {
    source.close();
    connect(other);
    run("USE " + database);
  }

  SourceServer root() {
    return new SourceServer(
        new SourceAddress(
            "127.0.0.1", server.port(), database, "root", "", SslMode.DISABLED, Optional.empty()));
  }

  SourceServer source() {
    return source;
  }

  void run(String... statements) {
    Stream.of(statements).forEach(source::query);
  }

  void exclude(String... patterns) {
    exclude = List.of(patterns);
  }

  ReplicationOptions options(SslMode mode, Optional<Path> certificates) {
    return new ReplicationOptions(
        SourceAddress.parse(
            "mysql://%s@127.0.0.1:%d/%s".formatted(namespace, server.port(), database),
            PASSWORD,
            mode,
            certificates),
        namespace,
        List.of(),
        exclude,
        2);
  }

  ReplicationOptions options() {
    return options(SslMode.PREFERRED, Optional.empty());
  }

  Replicator replicator(ReplicationOptions options) {
    return new Replicator(SqlFixture.engine(), options, notes::add);
  }

  CompletableFuture<Void> start() {
    return start(options(), false);
  }

  /** Runs another replicator on a thread of its own, and returns its outcome. */
  CompletableFuture<Void> start(ReplicationOptions options, boolean copyAgain) {
    Replicator replicator = replicator(options);
    replicator.check();
    CompletableFuture<Void> outcome = new CompletableFuture<>();
    new Thread(
            () -> {
              try {
                replicator.run(copyAgain);
                outcome.complete(null);
              } catch (Exception | Error failure) {
                outcome.completeExceptionally(failure);
              }
            })
        .start();
    replicators.add(replicator);
    runs.add(outcome);
    return outcome;
  }

  void stop() {
    replicators.forEach(Replicator::close);
    runs.forEach(
        run ->
            run.handle((done, failure) -> null)
                .orTimeout(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)
                .join());
    runs.clear();
  }

  Optional<ReplicaCatalog> catalog() {
    return ReplicaCatalog.find(client, client.await(client.snapshot()), namespace);
  }

  ReplicaTable table(String name) {
    return catalog().orElseThrow().tables().get(name);
  }

  /** Waits until a condition holds, and fails as soon as the newest replicator does. */
  void await(String what, BooleanSupplier condition) {
    try {
      Waiting.await(what, WAIT_MAX)
          .until(
              () -> {
                if (!runs.isEmpty()) {
                  runs.get(runs.size() - 1).getNow(null);
                }
                return condition.getAsBoolean();
              });
    } catch (ConditionTimeoutException timeout) {
      throw new AssertionError("Timed out waiting until " + what + "; " + notes, timeout);
    }
  }

  /** Waits until the replica has every transaction, and each table is live or has failed. */
  void awaitCurrent() {
    SourcePosition end = source.position();
    await(
        "the replica is current",
        () ->
            catalog()
                .filter(
                    found ->
                        found.state().updatedMillis() > 0 && found.state().position().contains(end))
                .filter(
                    found ->
                        found.tables().values().stream()
                            .allMatch(
                                table ->
                                    table.phase() == ReplicaTable.Phase.LIVE
                                        || table.phase() == ReplicaTable.Phase.FAILED))
                .isPresent());
  }

  List<Verification.Compared> verify() throws IOException, InterruptedException {
    return Verification.run(SqlFixture.engine(), options(), notes::add);
  }

  /**
   * Compares all tables through SQL, which shares no conversion with the replication, and verifies
   * them.
   */
  void assertEqual() throws IOException, InterruptedException {
    awaitCurrent();
    Set<String> tables = TableSelection.of(source, List.of(), exclude).list(source).keySet();
    assertThat(replica.rows("SHOW TABLES"))
        .as("%s", notes)
        .containsExactlyInAnyOrderElementsOf(tables);
    tables.forEach(this::assertEqual);
    assertThat(verify()).hasSameSizeAs(tables).allMatch(Verification.Compared::isEqual);
  }

  void assertEqual(String table) {
    String query =
        source.query("SHOW COLUMNS FROM " + table).stream()
            .map(
                column ->
                    "ifnull("
                        + printed(column.get(1)).formatted("`" + column.get(0) + "`")
                        + ", 'NULL')")
            .collect(Collectors.joining(", ", "SELECT ", " FROM " + table));
    List<String> expected =
        source.query(query).stream().map(row -> String.join("|", row)).sorted().toList();
    List<String> actual = replica.rows(query).stream().sorted().toList();
    assertThat(actual.size()).as("rows of %s", table).isEqualTo(expected.size());
    SoftAssertions.assertSoftly(
        softly -> {
          for (int i = 0; i < actual.size(); i++) {
            String[] values = actual.get(i).split("\\|", -1);
            String[] wanted = expected.get(i).split("\\|", -1);
            for (int at = 0; at < wanted.length; at++) {
              softly
                  .assertThat(values[at])
                  .as("%s, row %s, column %d", table, wanted[0], at)
                  .isEqualTo(wanted[at]);
            }
          }
        });
    TableSchema schema =
        client.await(client.tables().latestSchema(new TableName(namespace, table)));
    for (IndexSchema index : schema.indexes()) {
      assertThat(count(TableKeys.indexRange(schema.tableId(), index.id())))
          .as("entries of %s", index.name())
          .isEqualTo(count(TableKeys.tableRange(schema.tableId())));
    }
  }

  private static String printed(String type) {
    return type.matches(".*(blob|binary).*|point|geometry")
        ? "hex(%s)"
        : type.startsWith("bit") ? "concat(%s + 0)" : "concat(%s)";
  }

  private int count(KeyRange range) {
    return client
        .await(
            PrefixScan.scan(
                client.await(client.snapshot()),
                ScanRange.of(range.start(), range.end()).withoutValues(),
                pair -> true,
                new ArrayList<>()))
        .size();
  }

  /** Returns and forgets the tables that were hidden to be copied again. */
  List<String> takeCopiedAgain() {
    List<String> tables =
        notes.stream()
            .filter(note -> note.contains(" is hidden "))
            .map(note -> note.split(" ", 3)[1])
            .distinct()
            .toList();
    notes.clear();
    return tables;
  }

  @Override
  public void close() {
    stop();
    source.close();
    replica.close();
  }
}
