package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.e2e.spark.RandomStatements.ClientWrite;
import io.arrowraft.e2e.spark.RandomStatements.Statement;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.classic.SparkSession;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs generated statements on the cluster and on {@link ModelTable}, and compares rows, index
 * entries and errors after each. A seed determines the table, the settings and the statements. A
 * third of the statements run after their table or their source was cached and another client has
 * made that cache stale. Tables with MySQL's types have their own model, {@link
 * MySqlStatementModel}. System properties: {@code statements.seed} (the first), {@code
 * statements.seeds} and {@code statements.count} (for each seed).
 */
class SparkStatementModelIT extends ConcurrentCasesTestBase {
  private static final List<List<Integer>> KEYS = List.of(List.of(), List.of(0), List.of(2, 0));

  /** Number of consecutive seeds that cover every kind of table. These seeds run concurrently. */
  private static final int KINDS = 2 * KEYS.size();

  private static final String DISTRIBUTION = "spark.datasource.tikv.distribution";
  private static final int PAGE = 10_000;

  @TestFactory
  Stream<DynamicTest> statementsMatchTheModel() {
    return seeds(1, KINDS, 8, this::run);
  }

  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> statementsMatchTheModelInLongRun() {
    return seeds(1_000, 4 * KINDS, 60, this::run);
  }

  @TestFactory
  Stream<DynamicTest> statementsOnMySqlTypesMatchTheModel() {
    return seeds(0, 3, 6, this::runOnMySqlTypes);
  }

  @TestFactory
  @Tag("nightly")
  Stream<DynamicTest> statementsOnMySqlTypesMatchTheModelInLongRun() {
    return seeds(1_000, 2 * MySqlTestColumn.INDEXABLE.size(), 24, this::runOnMySqlTypes);
  }

  private Stream<DynamicTest> seeds(
      long defaultFirst, int defaultSeeds, int defaultCount, BiConsumer<Long, Integer> run) {
    long first = Long.getLong("statements.seed", defaultFirst);
    long end = first + Integer.getInteger("statements.seeds", defaultSeeds);
    int count = Integer.getInteger("statements.count", defaultCount);
    return Stream.iterate(first, from -> from < end, from -> from + KINDS)
        .flatMap(
            from ->
                runConcurrently(
                    LongStream.range(from, Math.min(end, from + KINDS))
                        .mapToObj(
                            seed -> dynamicTest("seed " + seed, () -> run.accept(seed, count)))
                        .toArray(DynamicTest[]::new)));
  }

  private void run(long seed, int count) {
    RandomGenerator random = new SplittableRandom(seed);
    ModelTable model =
        new ModelTable(KEYS.get(Math.floorMod(seed, KEYS.size())), seed % 2 == 0, List.of());
    String table = name + "_" + Long.toUnsignedString(seed);
    SparkSession session = ((SparkSession) spark()).cloneSession();
    session.sql(model.createStatement("c." + table));
    for (int step = 0; step < count; step++) {
      splitTable(table, model, random.nextInt(RandomTerms.VALUES));
      Map<String, String> settings = settings(random);
      Optional<ClientWrite> concurrent =
          random.nextInt(3) == 0
              ? Optional.of(RandomStatements.nextOfClient(random, model))
              : Optional.empty();
      model = concurrent.map(ClientWrite::table).orElse(model);
      Statement statement = RandomStatements.next(random, model);
      if (statement.sql().contains("REPLACE WHERE")) {
        // Without ANSI mode Spark rejects arithmetic in the filter.
        settings.put("spark.sql.ansi.enabled", "true");
      }
      if (statement.repeatsRows()) {
        // Without a shuffle, identical rows may reach two tasks, which is a documented error.
        settings.replace(DISTRIBUTION, "none", "hash");
      }
      settings.forEach(session.conf()::set);
      String inSpark = (random.nextBoolean() ? "c." : "x.") + table;
      String sql = statement.sql().replace("$t", inSpark);
      List<String> cached = List.of();
      if (concurrent.isPresent()) {
        boolean whole = statement.queries().isEmpty() || random.nextBoolean();
        cached = whole ? List.of("TABLE $t") : statement.queries();
        cached.forEach(query -> session.sql(query.replace("$t", inSpark)).cache().collectAsList());
        apply(table, concurrent.get());
      }
      String context =
          "-Dstatements.seed=%d -Dstatements.seeds=1 -Dstatements.count=%d%n%s%non %s%nwith %s%nand stale caches of %s%n"
              .formatted(seed, step + 1, sql, model, settings, cached);
      long tableId = schema(table).tableId();

      Throwable failure = catchThrowable(() -> session.sql(sql));

      if (failure == null) {
        assertThat(statement.outcome().errors()).as(context).isEmpty();
      } else if (!(failure instanceof SparkThrowable error)
          || !statement.outcome().errors().contains(String.valueOf(error.getCondition()))) {
        throw new AssertionError(
            context + "expected errors: " + statement.outcome().errors(), failure);
      }
      model = statement.outcome().table();
      assertStored(table, model, context);
      if (sql.startsWith("DELETE")) {
        assertThat(schema(table).tableId()).as(context).isEqualTo(tableId);
      }
      if (concurrent.isPresent()) {
        session.sql("UNCACHE TABLE " + inSpark);
      }
    }
  }

  private void runOnMySqlTypes(long seed, int count) {
    RandomGenerator random = new SplittableRandom(seed);
    List<MySqlTestColumn> keys = MySqlTestColumn.INDEXABLE;
    MySqlStatementModel model =
        new MySqlStatementModel(random, keys.get(Math.floorMod(seed, keys.size())));
    String table = name + "_" + Long.toUnsignedString(seed);
    TableHandle handle =
        client.tables().handle(client.await(client.tables().createTable(model.definition(table))));
    client.await(client.retrying(transaction -> handle.insertAll(transaction, model.rows())));
    SparkSession session = ((SparkSession) spark()).cloneSession();
    JdbcMapping.configure(session);
    for (int step = 0; step < count; step++) {
      settings(random).forEach(session.conf()::set);
      String sql = model.next(step).replace("$t", (random.nextBoolean() ? "c." : "x.") + table);
      String context =
          "-Dstatements.seed=%d -Dstatements.seeds=1 -Dstatements.count=%d%n%s%n"
              .formatted(seed, step + 1, sql);
      assertDoesNotThrow(() -> session.sql(sql), context);
      assertStored(handle, model, context);
    }
    assertThat(session.table("c." + table).collectAsList())
        .map(JdbcMapping::literals)
        .containsExactlyInAnyOrderElementsOf(
            model.rows().stream()
                .map(row -> row.values().stream().map(JdbcMapping::read).toList())
                .toList());
  }

  private void apply(String table, ClientWrite write) {
    TableHandle handle = client.await(client.tables().open(table));
    write
        .removed()
        .map(row -> write.table().keyOf(row).toArray())
        .ifPresent(key -> client.await(handle.autoCommit().delete(key)));
    write
        .added()
        .ifPresent(row -> client.await(handle.autoCommit().insert(handle.row(row.toArray()))));
  }

  private static Map<String, String> settings(RandomGenerator random) {
    RandomTerms choose = new RandomTerms(random);
    Map<String, String> settings = new TreeMap<>();
    settings.put("spark.sql.adaptive.enabled", String.valueOf(random.nextBoolean()));
    settings.put("spark.sql.ansi.enabled", String.valueOf(random.nextInt(4) > 0));
    settings.put("spark.sql.autoBroadcastJoinThreshold", choose.oneOf(List.of("-1", "10MB")));
    settings.put(
        "spark.sql.sources.partitionOverwriteMode", choose.oneOf(List.of("static", "dynamic")));
    settings.put(
        "spark.datasource.tikv.pushdown.join-keys.rows.min", choose.oneOf(List.of("0", "10000")));
    settings.put(DISTRIBUTION, choose.oneOf(List.of("auto", "auto", "range", "hash", "none")));
    return settings;
  }

  /** Occasionally adds a region, so that a statement has several tasks. */
  private void splitTable(String table, ModelTable model, int at) {
    if (at % 4 == 1) {
      TableHandle handle = client.await(client.tables().open(table));
      Object[] key =
          model.key().isEmpty()
              ? new Object[] {(long) at}
              : model.key().stream().map(column -> at).toArray();
      client.await(client.split(KeySpace.TRANSACTIONAL, List.of(handle.rowKey(key))));
    }
  }

  private void assertStored(String table, ModelTable model, String context) {
    TableHandle handle = client.await(client.tables().open(table));
    SnapshotReader now = client.await(client.snapshot());
    assertThat(values(client.await(handle.scan(now, RowQuery.all(), PAGE))))
        .as(context)
        .containsExactlyInAnyOrderElementsOf(model.rows());
    for (IndexSchema index : handle.schema().indexes()) {
      assertThat(values(client.await(handle.scan(now, RowQuery.byIndex(index.name()), PAGE))))
          .as("%sindex %s", context, index.name())
          .containsExactlyInAnyOrderElementsOf(model.rows());
    }
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(handle.schema().tableId()));
    assertThat(client.await(now.scan(keys.start(), keys.end(), PAGE)).pairs())
        .as("%srows and index entries", context)
        .hasSize(model.rows().size() * (model.unique() ? 3 : 1));
  }

  private void assertStored(TableHandle table, MySqlStatementModel model, String context) {
    SnapshotReader now = client.await(client.snapshot());
    List<RowQuery> scans = new ArrayList<>(List.of(RowQuery.all()));
    table.schema().indexes().forEach(index -> scans.add(RowQuery.byIndex(index.name())));
    for (RowQuery scan : scans) {
      // Strings are compared because one JSON document has several encodings.
      assertThat(client.await(table.scan(now, scan, PAGE)).rows())
          .as("%s%s", context, scan)
          .map(stored -> stored.row().values().toString())
          .containsExactlyInAnyOrderElementsOf(
              model.rows().stream().map(row -> row.values().toString()).toList());
    }
  }

  private static List<List<Integer>> values(RowPage page) {
    return page.rows().stream()
        .map(
            stored ->
                ModelTable.COLUMNS.stream()
                    .map(column -> (Integer) stored.row().get(column))
                    .toList())
        .toList();
  }
}
