package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.BY_CITY;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests concurrent writers, each with its own cached schema, while indexes and columns are added
 * and dropped.
 */
class ConcurrentChangesTest {
  private static final int WRITERS = 3;
  private static final int ROWS = 60;

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final List<String> unexpectedFailures = new ArrayList<>();
  private boolean stopped;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void keepsIndexesConsistentAndLosesNoAcknowledgedWriteDuringSchemaChanges(long seed) {
    TableHandle people = fixture.people(ROWS, BY_CITY);
    fixture.splitAt(people, 15, 30, 45);
    List<Writer> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      writers.add(new Writer(i, new Random(seed * 31 + i)));
    }
    List<CompletableFuture<Void>> ends = writers.stream().map(Writer::run).toList();
    Tables tables = fixture.tables;
    fixture.finish(tables.alter().addIndex(PEOPLE, BY_MAIL));
    fixture.assertIndexesMatchRows();
    fixture.finish(
        tables
            .alter()
            .addColumn(
                PEOPLE, new ColumnDefinition("age", DataType.INTEGER, false, Optional.of(18))));
    fixture.finish(
        tables.alter().addIndex(PEOPLE, new IndexDefinition("by_age", false, List.of("age"))));
    fixture.assertIndexesMatchRows();
    fixture.finish(tables.alter().dropIndex(PEOPLE, "by_city"));
    fixture.finish(tables.alter().dropColumn(PEOPLE, "city"));
    fixture.assertIndexesMatchRows();
    fixture.finish(tables.alter().dropIndex(PEOPLE, "by_mail"));
    fixture.finish(tables.alter().addIndex(PEOPLE, BY_MAIL));
    stopped = true;
    ends.forEach(fixture.world::await);
    fixture.world.await(fixture.client.transactions().idle());
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
    assertThat(unexpectedFailures).isEmpty();
    assertThat(writers).allMatch(writer -> writer.acknowledged > 50);
    Map<Long, Row> stored = new TreeMap<>();
    fixture
        .world
        .await(fixture.reopened().scan(fixture.snapshot(), RowQuery.all(), 999))
        .rows()
        .forEach(row -> stored.put(row.row().getLong("id"), row.row()));
    for (Writer writer : writers) {
      writer.known.forEach(
          (id, expected) -> {
            if (expected.isEmpty()) {
              assertThat(stored).as("row %s was deleted", id).doesNotContainKey(id);
            } else {
              Row row = stored.get(id);
              assertThat(row).as("row %s", id).isNotNull();
              assertThat(row.get("mail")).as("row %s", id).isEqualTo(expected.get().mail());
              if (expected.get().age() != null) {
                assertThat(row.get("age")).as("row %s", id).isEqualTo(expected.get().age());
              }
            }
          });
    }
  }

  /**
   * The expected values of a row.
   *
   * @param age null if it was never set, or if the row was written with a schema without that
   *     column
   */
  private record Expected(String mail, Integer age) {}

  /** A client that writes its own subset of the rows, one at a time. */
  private final class Writer {
    private final int number;
    private final Random random;
    private final AsyncClient client;
    private final Map<Long, Optional<Expected>> known = new TreeMap<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final TableHandle people;
    private int acknowledged;
    private int mails;

    Writer(int number, Random random) {
      this.number = number;
      this.random = random;
      CommitModes modes = number == 0 ? CommitModes.early() : CommitModes.twoPhase();
      this.client =
          TestClients.of(
              fixture.cluster, ClientOptions.of(FakeCluster.PD_ADDRESS).withCommits(modes));
      this.people = fixture.world.await(client.tables().open(PEOPLE));
    }

    CompletableFuture<Void> run() {
      next();
      return end;
    }

    private void next() {
      if (stopped) {
        end.complete(null);
        return;
      }
      long id = 1 + number + WRITERS * (long) random.nextInt(ROWS / WRITERS);
      CompletableFuture<Optional<Expected>> written = write(id);
      written.whenComplete(
          (expected, failure) -> {
            if (failure == null) {
              acknowledged++;
              known.put(id, expected);
            } else {
              known.remove(id);
              note(Async.cause(failure));
            }
            client
                .transactions()
                .timestamp()
                .thenCompose(
                    now ->
                        client
                            .transactions()
                            .after(Timestamp.of(now.physicalMillis() + random.nextInt(60), 0)))
                .whenComplete((later, broken) -> next());
          });
    }

    /**
     * Records an unexpected failure. Dropped columns, schema changes and conflicts are expected.
     */
    private void note(Throwable failure) {
      ErrorCode code = failure instanceof ArrowraftException known ? known.code() : null;
      if (code != ErrorCode.UNKNOWN_COLUMN
          && code != ErrorCode.SCHEMA_CHANGED
          && code != ErrorCode.WRITE_CONFLICT
          && code != ErrorCode.TRANSACTION_ABORTED) {
        unexpectedFailures.add("writer " + number + ": " + failure);
      }
    }

    private CompletableFuture<Optional<Expected>> write(long id) {
      String mail = "w" + number + "-" + mails++;
      boolean hasAge = people.schema().column("age").isPresent();
      Integer age = hasAge && random.nextBoolean() ? Integer.valueOf(random.nextInt(5)) : null;
      Row.Builder row = Row.builder().set("id", id).set("mail", mail);
      if (age != null) {
        row.set("age", age);
      }
      if (people.schema().column("city").isPresent()) {
        row.set("city", "c" + random.nextInt(4));
      }
      Expected expected = new Expected(mail, age);
      return switch (random.nextInt(6)) {
        case 0 -> people.autoCommit().delete(id).thenApply(found -> Optional.empty());
        case 1, 2 ->
            people.autoCommit().upsert(row.build()).thenApply(done -> Optional.of(expected));
        case 3 -> slowly(row.build()).thenApply(done -> Optional.of(expected));
        default ->
            people
                .autoCommit()
                .update(row.build())
                .thenApply(
                    found ->
                        found
                            ? Optional.of(new Expected(mail, age != null ? age : ageBefore(id)))
                            : Optional.empty());
      };
    }

    private Integer ageBefore(long id) {
      return known.getOrDefault(id, Optional.empty()).map(Expected::age).orElse(null);
    }

    /** Upserts a row and waits a random time before committing. */
    private CompletableFuture<Void> slowly(Row row) {
      return client
          .begin()
          .thenCompose(
              transaction ->
                  people
                      .upsert(transaction, row)
                      .thenCompose(
                          done ->
                              client
                                  .transactions()
                                  .after(
                                      Timestamp.of(
                                          transaction.timestamp().physicalMillis()
                                              + random.nextInt(4000),
                                          0)))
                      .thenCompose(later -> transaction.commit())
                      .thenApply(committed -> null));
    }
  }
}
