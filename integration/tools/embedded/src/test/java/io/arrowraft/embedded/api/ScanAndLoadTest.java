package io.arrowraft.embedded.api;

import static io.arrowraft.table.DataType.BIGINT;
import static io.arrowraft.table.DataType.INTEGER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.Loader;
import io.arrowraft.client.Page;
import io.arrowraft.client.RowScan;
import io.arrowraft.client.Scan;
import io.arrowraft.client.Table;
import io.arrowraft.client.Transaction;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScanAndLoadTest extends ApiTestBase {
  private static final long SEED = Long.getLong("scan.seed", 1);
  private static final int SCANS = Integer.getInteger("scan.count", 100);

  record Cell(int x, int y, Integer z) {}

  @Test
  void generatedScansEqualFilteredListWithUncommittedWrites() {
    Table<Cell> cells =
        create(
            define()
                .required("x", INTEGER)
                .required("y", INTEGER)
                .column("z", INTEGER)
                .primaryKey("x", "y")
                .index("by_xz", "x", "z"),
            Cell.class);
    Random random = new Random(SEED);
    List<Cell> all = new ArrayList<>();
    for (int i = 0; i < 49; i++) {
      all.add(new Cell(i / 7 - 3, i % 7 - 3, i % 5 == 0 ? null : random.nextInt(7) - 3));
    }
    Collections.shuffle(all, random);
    cells.insertAll(all.subList(0, 30));
    try (Transaction tx = db.begin()) {
      cells.insertAll(tx, all.subList(30, 49));
      cells.delete(tx, all.get(0).x(), all.remove(0).y());
      for (int i = 0; i < SCANS; i++) {
        boolean indexed = random.nextBoolean();
        RowScan<Cell> scan = indexed ? cells.index("by_xz").scan(tx) : cells.scan(tx);
        compare(scan, all, indexed ? Cell::z : Cell::y, random);
      }
    }
  }

  private static void compare(
      RowScan<Cell> scan, List<Cell> all, Function<Cell, Integer> second, Random random) {
    List<Cell> expected = new ArrayList<>(all);
    expected.sort(
        Comparator.comparing(Cell::x)
            .thenComparing(second, Comparator.nullsFirst(Comparator.naturalOrder()))
            .thenComparing(Cell::y));
    boolean prefixed = random.nextBoolean();
    if (prefixed) {
      int x = random.nextInt(8) - 3;
      scan = scan.prefix(x);
      expected.removeIf(cell -> cell.x() != x);
    }
    Function<Cell, Integer> bounded = prefixed ? second : Cell::x;
    int low = random.nextInt(7) - 4;
    int lowKind = random.nextInt(3);
    if (lowKind > 0) {
      scan = lowKind == 1 ? scan.atLeast(low) : scan.greaterThan(low - 1);
      expected.removeIf(cell -> bounded.apply(cell) == null || bounded.apply(cell) < low);
    }
    int high = random.nextInt(7) - 2;
    int highKind = random.nextInt(3);
    if (highKind > 0) {
      scan = highKind == 1 ? scan.atMost(high) : scan.lessThan(high + 1);
      expected.removeIf(cell -> bounded.apply(cell) == null || bounded.apply(cell) > high);
    }
    if (random.nextBoolean()) {
      scan = scan.descending();
      Collections.reverse(expected);
    }
    int limit = random.nextInt(30);
    List<Cell> limited = expected.stream().limit(limit).toList();
    assertThat(scan.list()).as("seed %s", SEED).isEqualTo(expected);
    assertThat(scan.limit(limit).list()).as("seed %s", SEED).isEqualTo(limited);
    assertThat(pages(scan.limit(limit), 1 + random.nextInt(7)))
        .as("seed %s", SEED)
        .isEqualTo(limited);
  }

  private static <T> List<T> pages(Scan<T> scan, int size) {
    Page<T> page = scan.page(size);
    List<T> found = new ArrayList<>(page.items());
    while (page.next().isPresent()) {
      assertThat(page.items()).hasSize(size);
      page = scan.page(size, page.next().get());
      assertThat(page.items()).isNotEmpty();
      found.addAll(page.items());
    }
    return found;
  }

  @Test
  void scansIntegerKeysAtTheirExtremes() {
    record Id(long id) {}
    Table<Id> ids = create(define().required("id", BIGINT).primaryKey("id"), Id.class);
    List<Id> all = Stream.of(Long.MIN_VALUE, -1L, 255L, Long.MAX_VALUE).map(Id::new).toList();
    ids.insertAll(all);
    assertThat(ids.scan().atLeast(Long.MIN_VALUE).atMost(Long.MAX_VALUE).list()).isEqualTo(all);
    assertThat(ids.scan().lessThan(0).list()).isEqualTo(all.subList(0, 2));
    assertThat(ids.scan().greaterThan(-1).atMost(255).list()).containsExactly(new Id(255));
    assertThat(ids.scan().greaterThan(Long.MAX_VALUE).list()).isEmpty();
    assertThat(ids.scan().descending().first()).contains(new Id(Long.MAX_VALUE));
    assertFails(() -> ids.scan().prefix(1).atLeast(2).list(), ErrorCode.INVALID_ARGUMENT, "[id]");
  }

  @Test
  void scansTableWithoutPrimaryKeyByItsClusteringColumns() {
    record Visit(DayOfWeek day, int count) {}
    Table<Visit> visits =
        create(
            define().column("day", DataType.STRING).required("count", INTEGER).clusterBy("day"),
            Visit.class);
    Visit monday = new Visit(DayOfWeek.MONDAY, 1);
    Visit friday = new Visit(DayOfWeek.FRIDAY, 2);
    visits.loader().asImport().load(List.of(monday, new Visit(null, 3), friday));
    visits.insert(monday);
    assertThat(visits.scan().prefix(DayOfWeek.MONDAY).list()).containsExactly(monday, monday);
    assertThat(visits.scan().lessThan("M").list()).containsExactly(friday);
    assertFails(() -> visits.update(monday), ErrorCode.INVALID_ARGUMENT, "no primary key");
  }

  @Test
  void selectsColumnsAndStringPrefixes() {
    record Sku(String sku) {}
    Table<Item> items = items();
    items.insertAll(Stream.of("a", "ab", "ab😀", "ac").map(sku -> new Item(sku, 1, 1)).toList());
    assertThat(items.scan().startsWith("ab").select(Sku.class).list())
        .containsExactly(new Sku("ab"), new Sku("ab😀"));
    assertThat(items.scan().startsWith("").select("stock", "sku").first().orElseThrow().values())
        .containsExactly(1, "a");
  }

  @Test
  void pageTokenNeverLeavesRangeOfScan() {
    Table<Item> items = items();
    items.insertAll(numbered(6).toList());
    String token = items.scan().page(1).next().orElseThrow();
    assertThat(items.scan().atLeast("00004").page(9, token).items())
        .extracting(Item::stock)
        .containsExactly(4, 5);
    assertFails(() -> items.scan().descending().page(1, token), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> items.index("by_price").scan().page(1, token), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> items.scan().page(1, "?"), ErrorCode.INVALID_ARGUMENT, "\"?\"");
  }

  @Test
  void indexStreamReturnsRowOnceIfTransactionMovesItAhead() {
    Table<Item> items = items();
    items.loader().load(numbered(300));
    BigDecimal raise = BigDecimal.valueOf(1000);
    db.run(
        tx ->
            items.index("by_price").scan(tx).stream()
                .limit(1000)
                .forEach(
                    item -> items.update(tx, new Item(item.sku(), 0, item.price().add(raise)))));
    assertThat(items.index("by_price").scan().atLeast(1000).lessThan(1300).list()).hasSize(300);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadsRowsAndReportsProgressOnCallingThread(boolean importing) {
    Table<Item> items = items();
    Thread caller = Thread.currentThread();
    List<Long> progress = new ArrayList<>();
    Loader<Item> loader =
        items
            .loader()
            .onProgress(
                count -> {
                  assertThat(Thread.currentThread()).isSameAs(caller);
                  progress.add(count);
                });
    assertThat((importing ? loader.asImport() : loader).load(numbered(6000))).isEqualTo(6000);
    assertThat(progress).isSorted().endsWith(6000L);
    assertThat(items.scan().list()).isEqualTo(numbered(6000).toList());
    assertFails(
        () -> (importing ? loader.asImport() : loader).load(numbered(6000)), ErrorCode.KEY_EXISTS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failureOfSourceStopsLoadAndPropagates(boolean importing) {
    Table<Item> items = items();
    RuntimeException own = new IllegalStateException("bad line");
    Stream<Item> failing =
        numbered(1000)
            .peek(
                item -> {
                  if (item.stock() == 900) {
                    throw own;
                  }
                });
    Loader<Item> loader = importing ? items.loader().asImport() : items.loader();
    assertThatThrownBy(() -> loader.load(failing)).isSameAs(own);
    assertThat(items.scan().list()).isEmpty();
    assertThat(loader.load(List.of())).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadsAndPagesRawPairs(boolean importing) {
    List<KeyValue> pairs =
        numbered(600)
            .map(item -> new KeyValue(Bytes.ofUtf8(name + "/" + item.sku()), Bytes.ofUtf8("v")))
            .toList();
    Loader<KeyValue> loader = importing ? db.raw().loader().asSortedImport() : db.raw().loader();
    assertThat(loader.load(pairs)).isEqualTo(600);
    assertThat(pages(db.raw().scanPrefix(Bytes.ofUtf8(name + "/")), 200)).isEqualTo(pairs);
  }

  private static Stream<Item> numbered(int count) {
    return IntStream.range(0, count).mapToObj(i -> new Item("%05d".formatted(i), i, i));
  }
}
