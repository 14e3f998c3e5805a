package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static io.arrowraft.table.RowExpression.column;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.stage.StageWriter;
import io.arrowraft.catalog.stage.TableStage;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowEdit;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.ColumnGenerator;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests defaults, generated and identity columns and constraints on each of the write paths. */
class ConstraintsTest {
  private static final String ORDERS = "shop.orders";
  private static final TableConstraint HAS_MAIL =
      TableConstraint.check("has_mail", column("mail").like("m%"));

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final Tables tables = fixture.tables;

  private <T> T await(CompletableFuture<T> future) {
    return fixture.world.await(future);
  }

  private static TableDefinition.Builder orders() {
    return TableDefinition.named(ORDERS)
        .required("id", DataType.BIGINT)
        .column("quantity", DataType.INTEGER)
        .generated("total", DataType.BIGINT, column("quantity").times(10))
        .identity("number", DataType.INTEGER, 1000, 5)
        .required("token", DataType.STRING, RowExpression.uuid())
        .column("created", DataType.TIMESTAMP, RowExpression.currentTimestamp())
        .check("small", column("total").atMost(100));
  }

  private TableHandle create(TableDefinition.Builder definition) {
    await(tables.createTable(definition.build()));
    return await(tables.open(ORDERS));
  }

  private static Row order(long id, Integer quantity) {
    return Row.builder().set("id", id).set("quantity", quantity).build();
  }

  private List<Row> rows(String name) {
    return await(await(tables.open(name)).scan(fixture.snapshot(), RowQuery.all(), 9999))
        .rows()
        .stream()
        .map(StoredRow::row)
        .toList();
  }

  private List<Object> values(String column) {
    return rows(ORDERS).stream().map(row -> row.get(column)).toList();
  }

  private void edit(TableHandle table, RowEdit... edits) {
    OptimisticTransaction transaction = await(fixture.client.transactions().begin());
    await(table.edit(transaction, List.of(edits)));
    await(transaction.commit());
  }

  private void write(String path, TableHandle table, List<Row> rows) {
    switch (path) {
      case "insert" -> await(table.autoCommit().insertAll(rows));
      case "edit" -> edit(table, rows.stream().map(RowEdit.Insert::new).toArray(RowEdit[]::new));
      case "upsert" -> edit(table, rows.stream().map(RowEdit.Upsert::new).toArray(RowEdit[]::new));
      case "partial" ->
          edit(table, rows.stream().map(RowEdit.PartialUpsert::new).toArray(RowEdit[]::new));
      case "load" -> await(table.bulk().load(rows.iterator(), LoadOptions.defaults(), done -> {}));

      default -> {
        TableStage stage = await(tables.stages().stageLike(table.schema()));
        StageWriter writer = tables.stages().stageWriter(stage.state(), 1 << 20);
        for (Row row : rows) {
          await(
              writer.add(
                  row.get("id"),
                  row.get("quantity"),
                  null,
                  null,
                  ColumnValue.DEFAULT,
                  ColumnValue.DEFAULT));
        }
        await(stage.seal(await(writer.finish())));
        await(stage.replace());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"insert", "edit", "upsert", "partial", "load", "stage"})
  void everyWritePathGeneratesValuesAndEnforcesChecks(String path) {
    TableHandle table = create(orders().primaryKey("id").index("by_total", "total"));
    assertFails(
        () -> write(path, table, List.of(order(1, 11))),
        ErrorCode.INVALID_VALUE,
        "constraint small (total <= 100) with total = 110");
    await(tables.dropTable(ORDERS));
    TableHandle empty = create(orders().primaryKey("id").index("by_total", "total"));

    Instant before = Instant.ofEpochMilli(await(fixture.client.timestamp()).physicalMillis());
    write(path, empty, List.of(order(1, 3), order(2, null), order(3, 10)));

    assertThat(values("total")).containsExactly(30L, null, 100L);
    assertThat(values("number")).containsExactly(1000, 1005, 1010);
    assertThat(values("token"))
        .doesNotHaveDuplicates()
        .allMatch(token -> UUID.fromString((String) token).version() == 4);
    assertThat(values("created").stream().distinct())
        .singleElement()
        .matches(time -> !((Instant) time).isBefore(before));
  }

  @Test
  void updatesRecomputeGeneratedColumnsAndKeepIdentityValues() {
    TableHandle table = create(orders().primaryKey("id"));
    await(table.autoCommit().insert(order(1, 1)));
    Row stored = rows(ORDERS).get(0);

    await(table.autoCommit().update(order(1, 2)));
    assertThat(values("total")).containsExactly(20L);
    assertThat(values("token")).containsExactly(stored.get("token"));
    // A row that was read and then modified repeats the previous generated value.
    edit(table, new RowEdit.Update(table.rowKey(1L), table.row(1L, 3, 20L, 1000, "t", null)));
    assertThat(values("total")).containsExactly(30L);
    await(table.autoCommit().upsert(order(1, 4)));
    assertThat(values("total")).containsExactly(40L);
    assertThat(values("number")).containsExactly(1000);

    assertFails(
        () ->
            await(table.autoCommit().update(Row.builder().set("id", 1L).set("total", 7L).build())),
        ErrorCode.INVALID_VALUE,
        "the value 7 for generated column total",
        "which is 40");
    assertFails(
        () -> await(table.autoCommit().update(order(1, 50))), ErrorCode.INVALID_VALUE, "small");
    assertFails(
        () -> await(table.autoCommit().update(order(1, Integer.MAX_VALUE))),
        ErrorCode.INVALID_VALUE,
        "Cannot evaluate column total",
        "out of range");
  }

  @Test
  void identifiesRowByInputsOfGeneratedKey() {
    TableHandle table =
        create(
            TableDefinition.named(ORDERS)
                .required("mail", DataType.STRING)
                .column("visits", DataType.INTEGER)
                .generated(
                    "lower",
                    DataType.STRING,
                    RowExpression.function("spark.lower", DataType.STRING, column("mail")))
                .primaryKey("lower"));

    edit(table, new RowEdit.Upsert(table.row("Ada", 1, null)));
    edit(table, new RowEdit.PartialUpsert(Row.builder().set("mail", "ADA").build()));

    assertThat(rows(ORDERS))
        .singleElement()
        .extracting(Row::values)
        .isEqualTo(List.of("ADA", 1, "ada"));
  }

  @Test
  void identityContinuesAfterExplicitValuesAndTruncateWithoutPrimaryKey() {
    TableHandle table =
        create(TableDefinition.named(ORDERS).identity("number", DataType.BIGINT, -1, -2));
    await(
        table
            .autoCommit()
            .insertAll(
                List.of(
                    table.row(-10L), table.row(Long.MAX_VALUE), table.row(ColumnValue.DEFAULT))));
    assertThat(values("number"))
        .hasSize(3)
        .last()
        .matches(number -> (Long) number < -10 && (Long) number % 2 == -1);
    long last = (Long) values("number").get(2);

    fixture.finish(tables.alter().truncate(ORDERS));
    await(table.autoCommit().insert(Row.builder().build()));

    assertThat((Long) values("number").get(0)).isLessThan(last);
  }

  @Test
  void rejectsExplicitValueForColumnThatIsAlwaysGenerated() {
    await(
        tables.createTable(
            new TableDefinition(
                TableName.parse(ORDERS),
                List.of(
                    new ColumnDefinition("id", DataType.BIGINT, false),
                    new ColumnDefinition(
                        "number",
                        DataType.BIGINT,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new ColumnGenerator.Identity(7, 1, true)))),
                List.of("id"),
                List.of(),
                AutoId.NONE)));
    TableHandle table = await(tables.open(ORDERS));
    await(table.autoCommit().insert(table.row(1L, null)));

    await(table.autoCommit().upsert(table.row(1L, 7L)));
    assertFails(
        () -> await(table.autoCommit().insert(table.row(2L, 9L))),
        ErrorCode.INVALID_VALUE,
        "always generated");
    assertFails(
        () -> await(table.autoCommit().upsert(table.row(2L, 9L))),
        ErrorCode.INVALID_VALUE,
        "a new row");
    assertFails(
        () -> await(table.autoCommit().update(table.row(1L, 9L))),
        ErrorCode.INVALID_VALUE,
        "an update");
    assertFails(
        () -> edit(table, new RowEdit.Insert(table.row(2L, 9L))),
        ErrorCode.INVALID_VALUE,
        "a new row");
  }

  @Test
  void rollsBackConstraintThatRowOnLaterPageViolates() {
    TableHandle people = fixture.people(5000);
    await(people.autoCommit().update(person(4999, "x", "c")));

    assertFails(
        () -> fixture.finish(tables.alter().addConstraint(PEOPLE, HAS_MAIL)),
        ErrorCode.SCHEMA_CHANGE_FAILED,
        "4999",
        "mail = 'x'");
    assertThat(fixture.reopened().schema().constraints()).isEmpty();

    await(people.autoCommit().delete(4999L));
    fixture.finish(tables.alter().addConstraint(PEOPLE, HAS_MAIL));
    fixture.finish(tables.alter().renameColumn(PEOPLE, "mail", "address"));
    assertFails(
        () -> await(people.autoCommit().insert(fixture.reopened().row(0L, "x", "c"))),
        ErrorCode.INVALID_VALUE,
        "has_mail (address LIKE 'm%')");
    assertFails(
        () -> await(tables.alter().dropColumn(PEOPLE, "address")),
        ErrorCode.INVALID_SCHEMA,
        "Drop constraint has_mail first");

    fixture.finish(tables.alter().edit(PEOPLE, List.of(new SchemaEdit.DropConstraint("HAS_MAIL"))));
    await(people.autoCommit().insert(fixture.reopened().row(0L, "x", "c")));
    fixture.assertNoLeftovers();
  }

  /** Another client commits a NULL with the old schema, at various times during the change. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5, 20, 100, 500, 1500, 5000})
  void eitherConcurrentNullOrSetNotNullFails(int delayMillis) {
    fixture.people(10);
    AsyncClient other = TestClients.of(fixture.cluster);
    TableHandle people = await(other.tables().open(PEOPLE));
    OptimisticTransaction transaction = await(other.transactions().begin());
    await(people.insert(transaction, person(0, null, "c")));

    CompletableFuture<Boolean> altered =
        await(tables.alter().setNotNull(PEOPLE, "mail"))
            .done()
            .handle((done, failure) -> failure == null);
    fixture.world.advance(Duration.ofMillis(delayMillis));
    boolean committed = await(transaction.commit().handle((done, failure) -> failure == null));

    assertThat(await(altered)).isEqualTo(!committed);
    TableSchema schema = fixture.reopened().schema();
    assertThat(schema.column("mail").orElseThrow().nullable()).isEqualTo(committed);
    assertThat(schema.constraints()).isEmpty();
    assertThat(rows(PEOPLE)).hasSize(committed ? 11 : 10);
  }

  @Test
  void addedColumnGivesExistingRowsOneTimeAndRejectsRandomDefault() {
    TableHandle people = fixture.people(2);
    fixture.finish(
        tables
            .alter()
            .addColumn(
                PEOPLE, withDefault("seen", DataType.TIMESTAMP, RowExpression.currentTimestamp())));
    fixture.world.advance(Duration.ofSeconds(1));
    await(people.autoCommit().insert(person(3, "m3", "c")));

    List<Instant> seen = rows(PEOPLE).stream().map(row -> (Instant) row.get("seen")).toList();
    assertThat(seen.get(1)).isEqualTo(seen.get(0)).isBefore(seen.get(2));
    assertFails(
        () ->
            await(
                tables
                    .alter()
                    .addColumn(
                        PEOPLE, withDefault("token", DataType.STRING, RowExpression.uuid()))),
        ErrorCode.INVALID_SCHEMA,
        "a value of its own");
  }

  private static ColumnDefinition withDefault(String name, DataType type, RowExpression value) {
    return new ColumnDefinition(
        name,
        type,
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.of(new ColumnGenerator.Default(value)));
  }

  @Test
  void generatedColumnSeesNegativeZeroInTheKeyAsItIsStored() {
    TableHandle table =
        create(
            TableDefinition.named(ORDERS)
                .required("id", DataType.DOUBLE)
                .generated("copy", DataType.DOUBLE, column("id").times(1.0))
                .primaryKey("id"));

    write("insert", table, List.of(Row.builder().set("id", -0.0).build()));

    assertThat(values("copy")).isEqualTo(values("id")).containsExactly(0.0);
  }
}
