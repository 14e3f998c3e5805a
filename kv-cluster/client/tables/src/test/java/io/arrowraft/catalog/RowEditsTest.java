package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.RowEdit;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

/**
 * Runs statements that delete, update and insert rows from several independent tasks, and compares
 * the table with an in-memory model. The key space is small, so that rows often reuse keys that
 * other rows free.
 */
class RowEditsTest {
  private static final int KEYS = 6;
  private static final int WRITE_SETS = 3;

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final AsyncClient client = TestClients.of(cluster);

  /**
   * A row of the table.
   *
   * @param seat a unique value, or null
   */
  private record Guest(long id, Long seat, String city) {}

  @Property(tries = 10)
  void rowsAndIndexesMatchInMemoryModel(@ForAll @LongRange(min = 0, max = 1 << 30) long seed) {
    new RowEditsTest().run(new Random(seed));
  }

  private void run(Random random) {
    world.await(
        client
            .tables()
            .createTable(
                TableDefinition.named("shop.guests")
                    .required("id", DataType.BIGINT)
                    .column("seat", DataType.BIGINT)
                    .column("city", DataType.STRING)
                    .primaryKey("id")
                    .uniqueIndex("by_seat", "seat")
                    .index("by_city", "city")
                    .build()));
    TableHandle guests = world.await(client.tables().open("shop.guests"));
    Map<Long, Guest> model = new TreeMap<>();
    int rejected = 0;
    for (int statement = 0; statement < 40; statement++) {
      List<RowEdit> edits = new ArrayList<>();
      List<Guest> after = statement(random, guests, model.values(), edits);
      boolean isValid =
          distinct(after, Guest::id)
              && distinct(after, guest -> guest.seat() == null ? guest : guest.seat());
      try {
        commit(random, guests, edits);
        assertThat(isValid).as("%s: %s produced %s", statement, edits, after).isTrue();
        model.clear();
        after.forEach(guest -> model.put(guest.id(), guest));
      } catch (ArrowraftException failed) {
        assertThat(isValid)
            .as("%s: %s on %s failed with %s", statement, edits, model, failed)
            .isFalse();
        assertThat(failed.code()).isEqualTo(ErrorCode.KEY_EXISTS);
        rejected++;
      }
      compare(guests, model);
    }
    assertThat(rejected).isBetween(1, 39);
  }

  private static boolean distinct(
      List<Guest> guests, java.util.function.Function<Guest, Object> key) {
    return guests.stream().map(key).distinct().count() == guests.size();
  }

  /**
   * Generates the edits of a random statement into {@code edits}, and returns the expected rows.
   */
  private List<Guest> statement(
      Random random, TableHandle guests, Collection<Guest> before, List<RowEdit> edits) {
    List<Guest> after = new ArrayList<>();
    for (Guest guest : before) {
      switch (random.nextInt(6)) {
        case 4 -> {
          Guest moved = new Guest(guest.id(), guest(random, 0).seat(), guest.city());
          after.add(moved);
          edits.add(partial(guests, "seat", moved.id(), moved.seat()));
        }
        case 5 -> {
          after.add(new Guest(guest.id(), guest.seat(), "Kiel"));
          edits.add(partial(guests, "city", guest.id(), "Kiel"));
        }
        case 0 -> edits.add(new RowEdit.Delete(guests.rowKey(guest.id())));
        case 1 -> {
          Guest changed = guest(random, random.nextBoolean() ? guest.id() : random.nextInt(KEYS));
          after.add(changed);
          edits.add(new RowEdit.Update(guests.rowKey(guest.id()), row(guests, changed)));
        }
        default -> after.add(guest);
      }
    }
    for (int added = random.nextInt(3); added > 0; added--) {
      Guest guest = guest(random, random.nextInt(KEYS));
      after.add(guest);
      edits.add(new RowEdit.Insert(row(guests, guest)));
    }
    if (random.nextInt(8) == 0) {
      long id = random.nextLong(KEYS, Long.MAX_VALUE);
      after.add(new Guest(id, null, "Jena"));
      edits.add(partial(guests, "city", id, "Jena"));
    }
    return after;
  }

  private static RowEdit partial(TableHandle guests, String column, Object... idAndValue) {
    return new RowEdit.PartialUpsert(guests.rowsOf(List.of("id", column)).apply(idAndValue));
  }

  @Test
  void partialUpsertNeedsRequiredColumnsOnlyForNewRows() {
    world.await(
        client
            .tables()
            .createTable(
                TableDefinition.named("shop.items")
                    .required("id", DataType.BIGINT)
                    .required("name", DataType.STRING)
                    .column("stock", DataType.BIGINT)
                    .primaryKey("id")
                    .build()));
    TableHandle items = world.await(client.tables().open("shop.items"));
    Row named = items.rowsOf(List.of("id", "name")).apply(new Object[] {1L, "tea"});
    Row counted = items.rowsOf(List.of("stock", "id")).apply(new Object[] {5L, 1L});

    assertThatThrownBy(() -> world.await(client.retrying(tx -> items.partialUpsert(tx, counted))))
        .hasMessageContaining("name of table shop.items must not be NULL");
    world.await(client.retrying(tx -> items.partialUpsert(tx, named)));
    world.await(client.retrying(tx -> items.partialUpsert(tx, counted)));

    assertThat(world.await(items.get(world.await(client.snapshot()), 1L)))
        .contains(items.row(1L, "tea", 5L));
  }

  private static Guest guest(Random random, long id) {
    Long seat = random.nextInt(4) == 0 ? null : Long.valueOf(random.nextInt(2 * KEYS));
    return new Guest(id, seat, random.nextBoolean() ? "Ulm" : "Bonn");
  }

  private static Row row(TableHandle guests, Guest guest) {
    return guests.row(guest.id(), guest.seat(), guest.city());
  }

  /**
   * Distributes the edits randomly over the tasks of a distributed transaction, and commits. Each
   * task sends its edits in two prewrites, and some tasks are attempted twice.
   */
  private void commit(Random random, TableHandle guests, List<RowEdit> edits) {
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(guests.schema().tableId()));
    DistributedTransaction all =
        world.await(
            client.beginDistributed(world.await(client.timestamp()), WRITE_SETS, List.of(keys)));
    all.keepAlive();
    List<List<RowEdit>> byWriteSet = new ArrayList<>();
    for (int writeSet = 0; writeSet < WRITE_SETS; writeSet++) {
      byWriteSet.add(new ArrayList<>());
    }
    edits.forEach(edit -> byWriteSet.get(random.nextInt(WRITE_SETS)).add(edit));
    try {
      for (int writeSet = 0; writeSet < WRITE_SETS; writeSet++) {
        if (random.nextInt(4) == 0) {
          writeSome(all, guests, writeSet, byWriteSet.get(writeSet), random);
        }
        TaskWriteSet task = world.await(all.writeSet(writeSet, 2));
        List<RowEdit> mine = byWriteSet.get(writeSet);
        int middle = mine.isEmpty() ? 0 : random.nextInt(mine.size());
        write(task, guests, mine.subList(0, middle));
        write(task, guests, mine.subList(middle, mine.size()));
        world.await(task.finish());
      }
      world.await(all.commit());
    } catch (ArrowraftException failed) {
      world.await(all.rollback());
      throw failed;
    }
  }

  /** Simulates a task attempt that fails before it finishes. */
  private void writeSome(
      DistributedTransaction all,
      TableHandle guests,
      int writeSet,
      List<RowEdit> edits,
      Random random) {
    write(
        world.await(all.writeSet(writeSet, 1)),
        guests,
        edits.stream().filter(edit -> random.nextBoolean()).toList());
  }

  private void write(TaskWriteSet task, TableHandle guests, List<RowEdit> edits) {
    OptimisticTransaction part = task.part();
    world.await(guests.edit(part, edits));
    world.await(task.prewrite(part));
  }

  private void compare(TableHandle guests, Map<Long, Guest> model) {
    SnapshotReader now = world.await(client.snapshot());
    List<Guest> stored =
        world.await(guests.scan(now, RowQuery.all(), 100)).rows().stream()
            .map(StoredRow::row)
            .map(row -> new Guest(row.getLong("id"), (Long) row.get("seat"), row.getString("city")))
            .toList();
    assertThat(stored).isEqualTo(List.copyOf(model.values()));
    IndexConsistencyCheck audit = new IndexConsistencyCheck(world);
    for (String index : List.of("by_seat", "by_city")) {
      IndexConsistencyCheck.Comparison entries = audit.compare(now, guests.schema(), index);
      assertThat(entries.stored()).as(index).isEqualTo(entries.expected());
    }
  }
}
