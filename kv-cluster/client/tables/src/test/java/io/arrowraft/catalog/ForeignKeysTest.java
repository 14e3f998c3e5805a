package io.arrowraft.catalog;

import static io.arrowraft.catalog.FamilyFixture.keyTo;
import static io.arrowraft.catalog.FamilyFixture.row;
import static io.arrowraft.catalog.FamilyFixture.table;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests foreign keys and {@code ON UPDATE} in the write path that all writers share. */
class ForeignKeysTest {
  private final FamilyFixture fixture = new FamilyFixture();
  private final VirtualWorld world = fixture.world;
  private final TableHandle parents = fixture.create(table("f.parents"));

  private TableHandle children(ReferentialAction action) {
    TableHandle children =
        fixture.create(table("f.children").constraint(keyTo("f.parents", action)));
    fixture.insert(parents, 1, null);
    fixture.insert(parents, 2, null);
    return children;
  }

  @Test
  void rejectsAChildWithoutAParent() {
    TableHandle children = children(ReferentialAction.RESTRICT);
    fixture.insert(children, 1, 1L);
    fixture.insert(children, 2, null);

    assertFails(() -> fixture.insert(children, 3, 7L), ErrorCode.NO_PARENT_ROW, "to_parent", "7");
    assertFails(
        () -> world.await(children.autoCommit().update(row(1, 7L))), ErrorCode.NO_PARENT_ROW);
    assertFails(
        () -> world.await(children.autoCommit().upsert(row(2, 7L))), ErrorCode.NO_PARENT_ROW);
    assertThat(fixture.values(children, "parent")).containsExactly(1L, null);
  }

  @Test
  void undoesOnlyTheRejectedWriteOfATransaction() {
    TableHandle children = children(ReferentialAction.RESTRICT);
    fixture.insert(children, 1, 1L);
    PessimisticTransaction transaction = world.await(fixture.client.beginPessimistic());

    world.await(parents.delete(transaction, 2L));
    assertFails(
        () -> world.await(parents.delete(transaction, 1L)),
        ErrorCode.ROW_IS_REFERENCED,
        "f.children");
    assertFails(
        () -> world.await(children.insert(transaction, row(2, 2L))), ErrorCode.NO_PARENT_ROW);
    world.await(transaction.commit());

    assertThat(fixture.values(parents, "id")).containsExactly(1L);
    assertThat(fixture.values(children, "id")).containsExactly(1L);
  }

  @Test
  void cascadesDeletesAndKeyChanges() {
    TableHandle children = children(ReferentialAction.CASCADE);
    TableHandle grandchildren =
        fixture.create(
            table("f.grandchildren").constraint(keyTo("f.children", ReferentialAction.SET_NULL)));
    fixture.insert(children, 10, 1L);
    fixture.insert(children, 20, 2L);
    fixture.insert(grandchildren, 100, 10L);

    world.await(parents.autoCommit().delete(1L));
    world.await(
        fixture.client.retrying(
            transaction -> parents.update(transaction, List.of(2L), row(5, null))));

    assertThat(fixture.values(children, "parent")).containsExactly(5L);
    assertThat(fixture.values(grandchildren, "parent")).containsExactly((Object) null);
  }

  @Test
  void writersOfChildrenDoNotWaitForEachOtherOrForAnUpdateOfTheParent() {
    TableHandle children = children(ReferentialAction.RESTRICT);
    PessimisticTransaction first = world.await(fixture.client.beginPessimistic());
    PessimisticTransaction second = world.await(fixture.client.beginPessimistic());
    PessimisticTransaction update = world.await(fixture.client.beginPessimistic());

    world.await(parents.update(update, Row.builder().set("id", 1L).set("note", 9L).build()));
    world.await(children.insert(first, row(1, 1L)));
    world.await(children.insert(second, row(2, 2L)));
    world.await(children.insert(first, row(3, 2L)));
    world.await(children.insert(second, row(4, 1L)));
    List.of(first, second, update).forEach(transaction -> world.await(transaction.commit()));

    assertThat(fixture.values(children, "parent")).containsExactly(1L, 2L, 2L, 1L);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commitsOnlyOneOfAChildAndTheRemovalOfItsParent(boolean childFirst) {
    TableHandle children = children(ReferentialAction.RESTRICT);
    OptimisticTransaction insert = world.await(fixture.client.begin());
    OptimisticTransaction delete = world.await(fixture.client.begin());
    world.await(children.insert(insert, row(1, 1L)));
    world.await(parents.delete(delete, 1L));

    world.await((childFirst ? insert : delete).commit());

    assertFails(
        () -> world.await((childFirst ? delete : insert).commit()), ErrorCode.WRITE_CONFLICT);
    fixture.assertKeysHold("");
  }

  @Test
  void setsTheUpdateTimeOnlyIfTheRowChanges() {
    TableHandle timed = fixture.create(table("f.timed").updateTime("changed"));
    fixture.insert(timed, 1, 1L);
    List<Object> inserted = fixture.values(timed, "changed");
    world.advance(Duration.ofSeconds(1));

    world.await(timed.autoCommit().update(row(1, 1L)));
    assertThat(fixture.values(timed, "changed")).isEqualTo(inserted);
    world.await(timed.autoCommit().update(row(1, 2L)));
    assertThat(fixture.values(timed, "changed")).isNotEqualTo(inserted);
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("keys.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void leavesNoOrphanUnderConcurrentWritersWhileTheKeyIsDroppedAndAdded(long seed) {
    ReferentialAction action = ReferentialAction.values()[(int) (seed % 4)];
    children(action);
    List<Writer> writers =
        LongStream.range(0, 4).mapToObj(i -> new Writer(new Random(seed * 31 + i))).toList();
    List<CompletableFuture<Void>> ends = writers.stream().map(writer -> writer.run(60)).toList();
    TableAlterations alter = fixture.client.tables().alter();

    for (int round = 0; !ends.stream().allMatch(CompletableFuture::isDone); round++) {
      world.advance(Duration.ofMillis(3));
      fixture.assertKeysHold("in round " + round);
      if (round == 20 && seed % 3 == 0) {
        world.await(
            alter
                .edit("f.children", List.of(new SchemaEdit.DropConstraint(FamilyFixture.KEY)))
                .thenCompose(SchemaJob::done));
        // The rows may have become orphans meanwhile, and then the key must not be added.
        world.await(
            alter
                .addConstraint("f.children", keyTo("f.parents", action))
                .thenCompose(SchemaJob::done)
                .exceptionally(ForeignKeysTest::expected));
      }
    }

    ends.forEach(world::await);
    fixture.assertKeysHold("at the end");
    assertThat(writers).allMatch(writer -> writer.committed > 5);
  }

  private static <T> T expected(Throwable failure) {
    // The fake store detects no deadlocks, so they end in a timeout.
    if (!(Async.cause(failure) instanceof TransactionAbortedException
        || Async.cause(failure) instanceof LockConflictException)) {
      assertThat(Async.cause(failure))
          .isInstanceOfSatisfying(
              ArrowraftException.class,
              rejected ->
                  assertThat(rejected.code())
                      .as(rejected.toString())
                      .isIn(ErrorCode.NO_PARENT_ROW, ErrorCode.ROW_IS_REFERENCED));
    }
    return null;
  }

  /** Runs transactions of both kinds on a few keys, with its own schema cache. */
  private final class Writer {
    private final AsyncClient client = TestClients.of(fixture.cluster);
    private final TableHandle ownParents = world.await(client.tables().open("f.parents"));
    private final TableHandle ownChildren = world.await(client.tables().open("f.children"));
    private final Random random;
    private int committed;

    Writer(Random random) {
      this.random = random;
    }

    CompletableFuture<Void> run(int remaining) {
      if (remaining == 0) {
        return CompletableFuture.completedFuture(null);
      }
      CompletableFuture<? extends WritableTransaction> begun =
          random.nextBoolean() ? client.begin() : client.beginPessimistic();
      return begun
          .thenCompose(
              transaction ->
                  write(transaction)
                      .thenCompose(first -> write(transaction))
                      .thenCompose(second -> transaction.commit())
                      .thenRun(() -> committed++)
                      .exceptionallyCompose(
                          failure -> transaction.rollback().thenApply(done -> expected(failure))))
          .thenCompose(done -> run(remaining - 1));
    }

    private CompletableFuture<Void> write(WritableTransaction transaction) {
      long parent = random.nextInt(4);
      long child = random.nextInt(6);
      CompletableFuture<?> written =
          switch (random.nextInt(5)) {
            case 0 -> ownParents.delete(transaction, parent);
            case 1 -> ownParents.upsert(transaction, row(parent, null));
            case 2 -> ownChildren.delete(transaction, child);
            default -> ownChildren.upsert(transaction, row(child, parent));
          };
      CompletableFuture<Void> paused = new CompletableFuture<>();
      client
          .transactions()
          .later(Duration.ofMillis(random.nextInt(4)), () -> paused.complete(null));
      return written.thenCompose(done -> paused);
    }
  }

  @Test
  void removesAKeyAgainWhileAWriterOfAChildWaitsForIt() {
    TableHandle children = children(ReferentialAction.CASCADE);
    PessimisticTransaction remover = world.await(fixture.client.beginPessimistic());
    PessimisticTransaction adder = world.await(fixture.client.beginPessimistic());
    world.await(parents.delete(remover, 1L));
    CompletableFuture<?> insert = children.insert(adder, row(1, 1L));
    world.advance(Duration.ofMillis(100));

    world.await(parents.insert(remover, row(1, null)));
    world.await(parents.delete(remover, 1L));
    world.await(remover.commit());

    assertFails(() -> world.await(insert), ErrorCode.NO_PARENT_ROW);
  }
}
