package io.arrowraft.embedded.api;

import static io.arrowraft.table.DataType.BIGINT;
import static io.arrowraft.table.DataType.BINARY;
import static io.arrowraft.table.DataType.INTEGER;
import static io.arrowraft.table.DataType.STRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.Table;
import io.arrowraft.client.data.ColumnName;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.Variant;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.Period;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RecordMappingTest extends ApiTestBase {
  enum Tier {
    FREE,
    PAID
  }

  record Address(String city, Optional<Integer> zipCode) {}

  record Person(int id, Address home, List<Address> earlier) {}

  record City(String city) {}

  record Resident(int id, City home, List<City> earlier) {}

  private static final DataType ADDRESS = DataType.parse("STRUCT<city: STRING, zip_code: INTEGER>");
  private static final Address ULM = new Address("Ulm", Optional.of(89073));

  @Test
  void roundTripsNestedRecordsCollectionsEnumsAndUuids() {
    record Customer(
        UUID id,
        Tier tier,
        @ColumnName("class") String group,
        Instant signedUpAt,
        long visits,
        Bytes avatar,
        Optional<Address> home,
        Map<Tier, List<Address>> offices) {}
    Table<Customer> customers =
        create(
            define()
                .required("ID", BINARY)
                .column("tier", STRING)
                .column("class", STRING)
                .column("signed_up_at", DataType.TIMESTAMP)
                .column("visits", INTEGER)
                .column("avatar", BINARY)
                .column("home", ADDRESS)
                .column("offices", DataType.map(STRING, DataType.array(ADDRESS)))
                .primaryKey("ID")
                .index("by_tier", "tier"),
            Customer.class);
    Customer full =
        new Customer(
            new UUID(1, -2),
            Tier.PAID,
            "a",
            Instant.EPOCH,
            3,
            Bytes.ofHex("00ff"),
            Optional.of(ULM),
            Map.of(
                Tier.FREE, List.of(),
                Tier.PAID, Arrays.asList(null, new Address(null, Optional.empty()), ULM)));
    Customer empty =
        new Customer(new UUID(2, 0), null, null, null, 0, null, Optional.empty(), null);
    assertThat(customers.insertAll(List.of(full, empty))).containsExactly(full, empty);
    assertThat(customers.get(full.id())).contains(full);
    assertThat(customers.scan().greaterThan(full.id()).list()).containsExactly(empty);
    assertThat(customers.index("by_tier").scan().prefix(Tier.PAID).list()).containsExactly(full);
  }

  @Test
  void mapsVariantsIntervalsAndPaddedStrings() {
    record Event(Tier tier, Variant payload, Duration delay, Period term, String nothing) {}
    Table<Event> events =
        create(
            define()
                .required("tier", DataType.parse("CHAR(6)"))
                .column("payload", DataType.parse("VARIANT"))
                .column("delay", DataType.parse("INTERVAL DAY TO SECOND"))
                .column("term", DataType.parse("INTERVAL YEAR TO MONTH"))
                .column("nothing", DataType.VOID)
                .primaryKey("tier"),
            Event.class);
    Event event =
        new Event(
            Tier.PAID,
            Variant.parseJson("{\"a\": [1]}"),
            Duration.ofMillis(1500),
            Period.of(1, 2, 0),
            null);
    events.insert(event);
    assertThat(events.get(Tier.PAID)).contains(event);
    assertThat(events.scan().startsWith("PA").list()).containsExactly(event);
    assertThat(events.scan().startsWith("PAID and more").list()).isEmpty();
    assertThat(events.as(Row.class).get("PAID").orElseThrow().getVariant("payload"))
        .isEqualTo(event.payload());
  }

  @Test
  void reportsAllMismatchesWhenTableIsOpened() {
    record Place(String town) {}
    record Wrong(short id, String nickname, Place home, Set<Address> earlier) {}
    people();
    assertFails(
        () -> db.table(name, Wrong.class),
        ErrorCode.RECORD_MISMATCH,
        "id: the Java type short cannot hold the values of INTEGER. Use Integer.",
        "nickname: nothing matches the name nickname in [id, home, earlier]",
        "home.town: nothing matches",
        "earlier: the Java type Set<Address> cannot hold");
    assertFails(() -> db.table(name, String.class), ErrorCode.RECORD_MISMATCH, "not a record");
  }

  @Test
  void recordWithFewerColumnsKeepsOthersOnUpdateAndUpsert() {
    record Stock(String sku, int stock) {}
    Table<Item> items = items();
    items.insert(new Item("pen", 1, 2));
    Table<Stock> stock = items.as(Stock.class);
    assertThat(stock.update(new Stock("pen", 5))).isTrue();
    assertThat(stock.update(new Stock("ink", 5))).isFalse();
    stock.upsert(new Stock("pen", 6));
    stock.upsert(new Stock("ink", 7));
    items.as(Row.class).upsert(Row.builder().set("sku", "ink").set("price", 3).build());
    assertThat(items.scan().list()).containsExactly(new Item("ink", 7, 3), new Item("pen", 6, 2));
  }

  @Test
  void nestedRecordWithFewerFieldsNeverErasesOthers() {
    Table<Person> people = people();
    people.insert(new Person(1, ULM, List.of(ULM)));
    Table<Resident> residents = people.as(Resident.class);
    residents.update(new Resident(1, new City("Bonn"), List.of(new City("Ulm"))));
    residents.upsert(new Resident(1, new City("Kiel"), List.of(new City("Ulm"))));
    Person moved = new Person(1, new Address("Kiel", ULM.zipCode()), List.of(ULM));
    assertThat(people.get(1)).contains(moved);
    assertFails(
        () -> residents.update(new Resident(1, null, List.of(new City("Bonn")))),
        ErrorCode.INVALID_VALUE,
        "earlier would erase");
    assertThat(people.get(1)).contains(moved);

    residents.upsert(new Resident(2, null, List.of(new City("Ulm"))));
    assertThat(residents.update(new Resident(2, null, List.of(new City("Bonn"))))).isTrue();
  }

  @Test
  void insertReturnsGeneratedKeyAndDefaults() {
    record Order(long id, String status, String note) {}
    Table<Order> orders =
        create(
            define()
                .required("id", BIGINT)
                .required("status", STRING, "new")
                .column("note", STRING, "none")
                .primaryKey("id")
                .autoIncrement(),
            Order.class);
    assertThat(orders.insert(new Order(0, null, null))).isEqualTo(new Order(1, "new", null));
    assertThat(orders.insert(new Order(0, "paid", "x"))).isEqualTo(new Order(2, "paid", "x"));
    assertFails(() -> orders.update(new Order(1, null, "x")), ErrorCode.INVALID_VALUE, "status");
  }

  @Test
  void tableFillsInIdentityGeneratedAndExpressionColumns() {
    record Line(String sku, long number, UUID token, int quantity, int twice) {}
    Table<Line> lines =
        create(
            define()
                .required("sku", STRING)
                .identity("number", BIGINT, 100, 1)
                .required("token", STRING, RowExpression.uuid())
                .required("quantity", INTEGER)
                .generated("twice", INTEGER, RowExpression.column("quantity").times(2))
                .primaryKey("sku"),
            Line.class);
    UUID token = lines.insert(new Line("pen", 0, null, 1, 0)).token();
    assertThat(token).isNotNull();
    assertThat(lines.get("pen")).contains(new Line("pen", 100, token, 1, 2));
    lines.update(new Line("pen", 0, token, 2, 2));
    assertThat(lines.get("pen")).contains(new Line("pen", 100, token, 2, 4));
    lines.upsert(new Line("pen", 0, null, 3, 0));
    assertThat(lines.get("pen")).contains(new Line("pen", 100, token, 3, 6));
  }

  @Test
  void rejectsValuesThatDoNotConvertExactly() {
    record Wide(String sku, long stock) {}
    record Tiered(Tier sku) {}
    record Bare(String sku) {}
    Table<Item> items = items();
    assertFails(
        () -> items.as(Wide.class).insert(new Wide("pen", 1L << 40)),
        ErrorCode.INVALID_VALUE,
        "1099511627776 of stock");
    items.as(Bare.class).insert(new Bare("pen"));
    assertFails(() -> items.get("pen"), ErrorCode.INVALID_VALUE, "stock is NULL");
    assertFails(() -> items.as(Tiered.class).get("pen"), ErrorCode.INVALID_VALUE, "[FREE, PAID]");
  }

  @Test
  void rowGettersRejectNullAndInexactNumbers() {
    Row row =
        Row.builder()
            .set("whole", new BigDecimal("12.00"))
            .set("fraction", 1.5)
            .set("huge", (1L << 53) + 1)
            .set("nothing", null)
            .build();
    assertThat(row.getInt("WHOLE")).isEqualTo(12);
    assertThat(row.getDecimal("fraction")).isEqualByComparingTo("1.5");
    assertThat(row.optional("nothing", String.class)).isEmpty();
    assertThat(row.with("nothing", 1).optional("nothing", long.class)).contains(1L);
    assertFails(() -> row.getLong("fraction"), ErrorCode.INVALID_VALUE, "1.5");
    assertFails(() -> row.getInt("huge"), ErrorCode.INVALID_VALUE);
    assertFails(() -> row.getDouble("huge"), ErrorCode.INVALID_VALUE);
    assertFails(() -> row.getString("nothing"), ErrorCode.INVALID_VALUE, "optional");
    assertFails(() -> row.getLong("nothing"), ErrorCode.INVALID_VALUE, "optional");
    assertFails(() -> row.get("missing"), ErrorCode.UNKNOWN_COLUMN);
  }

  private Table<Person> people() {
    return create(
        define()
            .required("id", INTEGER)
            .column("home", ADDRESS)
            .column("earlier", DataType.array(ADDRESS))
            .primaryKey("id"),
        Person.class);
  }
}
