package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.Limits;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavepointTest extends TransactionFixture {
  private static final long SEED = Long.getLong("savepoints.seed", 1);

  private WritableTransaction begin(boolean pessimistic) {
    return pessimistic ? world.await(client.beginPessimistic()) : begin();
  }

  private static MutationBuffer buffer(long bytesMax) {
    return new MutationBuffer(new KeyValueValidator(Limits.defaults()), bytesMax);
  }

  @Test
  void restoresTheSameStateAsACopyOfTheBuffer() {
    record Copy(Savepoint savepoint, List<Mutation> mutations, long bytes) {}
    Random random = new Random(SEED);
    MutationBuffer buffer = buffer(1 << 20);
    List<Copy> copies = new ArrayList<>();
    for (int step = 0; step < Integer.getInteger("savepoints.steps", 5_000); step++) {
      Bytes key = key("k" + random.nextInt(40));
      int dice = random.nextInt(10);
      if (dice < 3 && buffer.bufferedWrite(key).filter(Mutation::storesValue).isEmpty()) {
        buffer.insert(key, key("i" + step));
      } else if (dice < 4) {
        buffer.put(key, key("p" + step));
      } else if (dice < 6) {
        buffer.delete(key);
      } else if (dice < 8 || copies.isEmpty()) {
        copies.add(new Copy(buffer.savepoint(), buffer.mutations(), buffer.bytes()));
      } else {
        int depth = random.nextInt(copies.size());
        Copy copy = copies.get(depth);
        if (dice == 8) {
          buffer.release(copy.savepoint());
        } else {
          buffer.rollbackTo(copy.savepoint());
          assertThat(buffer.mutations()).as("seed %d", SEED).isEqualTo(copy.mutations());
          assertThat(buffer.bytes()).as("seed %d", SEED).isEqualTo(copy.bytes());
        }
        copies.subList(dice == 8 ? depth : depth + 1, copies.size()).clear();
      }
    }
  }

  @Test
  void limitsTheUndoLogOnlyWhileASavepointExists() {
    MutationBuffer buffer = buffer(100);
    Bytes value = Bytes.wrap(new byte[39]);
    buffer.put(key("k"), value);
    Savepoint savepoint = buffer.savepoint();
    buffer.put(key("k"), value);
    buffer.put(key("k"), value);
    assertFails(() -> buffer.put(key("k"), value), ErrorCode.TRANSACTION_TOO_LARGE);

    buffer.release(savepoint);
    for (int i = 0; i < 10; i++) {
      buffer.atomically(() -> buffer.put(key("k"), value));
    }
    assertThat(buffer.bytes()).isEqualTo(40);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nestsAndRejectsSavepointsThatAreNoLongerValid(boolean pessimistic) {
    WritableTransaction transaction = begin(pessimistic);
    Savepoint foreign = begin(pessimistic).savepoint();
    world.await(transaction.put(key("a"), key("1")));
    Savepoint outer = transaction.savepoint();
    Savepoint released = transaction.savepoint();
    world.await(transaction.put(key("a"), key("2")));
    transaction.release(released);
    Savepoint inner = transaction.savepoint();
    world.await(transaction.put(key("b"), key("2")));
    assertFails(() -> transaction.rollbackTo(released), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> transaction.rollbackTo(foreign), ErrorCode.INVALID_ARGUMENT);

    transaction.rollbackTo(outer);
    assertFails(() -> transaction.release(inner), ErrorCode.INVALID_ARGUMENT);
    world.await(transaction.delete(key("a")));
    transaction.rollbackTo(outer);
    world.await(transaction.commit());

    assertThat(read("a")).isEqualTo("1");
    assertThat(read("b")).isNull();
    assertFails(() -> transaction.rollbackTo(outer), ErrorCode.TRANSACTION_FINISHED);
  }

  @Test
  void discardsTheExistenceCheckOfALaterInsertAndKeepsThatOfAnEarlierOne() {
    put("taken", "old");
    OptimisticTransaction later = begin();
    Savepoint before = later.savepoint();
    later.insert(key("taken"), key("new"));
    later.rollbackTo(before);
    later.put(key("other"), key("1"));
    world.await(later.commit());

    OptimisticTransaction earlier = begin();
    earlier.insert(key("taken"), key("new"));
    Savepoint after = earlier.savepoint();
    earlier.delete(key("taken"));
    earlier.rollbackTo(after);
    assertFails(() -> world.await(earlier.commit()), ErrorCode.KEY_EXISTS);
    assertThat(read("taken")).isEqualTo("old");
  }

  @Test
  void keepsTheLocksOfAPessimisticTransaction() {
    WritableTransaction transaction = begin(true);
    Savepoint before = transaction.savepoint();
    world.await(transaction.insert(key("k"), key("1")));
    transaction.rollbackTo(before);

    assertFails(
        () -> world.await(begin(true).batchGetForUpdate(List.of(key("k")), LockWaitPolicy.NOWAIT)),
        ErrorCode.LOCK_NOT_AVAILABLE);
    world.await(transaction.insert(key("k"), key("2")));
    world.await(transaction.commit());
    assertThat(read("k")).isEqualTo("2");
  }

  @Test
  void keepsTheConflictCheckOfAnOptimisticLockingRead() {
    OptimisticTransaction transaction = begin();
    Savepoint before = transaction.savepoint();
    world.await(transaction.getForUpdate(key("k")));
    transaction.put(key("k"), key("own"));
    transaction.rollbackTo(before);

    put("k", "concurrent");
    assertFails(() -> world.await(transaction.commit()), ErrorCode.WRITE_CONFLICT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsSavepointsValidAfterARejectedWrite(boolean pessimistic) {
    WritableTransaction transaction = begin(pessimistic);
    Savepoint start = transaction.savepoint();
    world.await(transaction.put(key("a"), key("1")));
    List<KeyChange> changes =
        List.of(
            new KeyChange(KeyChange.Kind.PUT, key("b"), key("2")),
            new KeyChange(KeyChange.Kind.INSERT, key("a"), key("2")));
    assertFails(() -> world.await(transaction.write(changes)), ErrorCode.KEY_EXISTS);

    assertThat(world.await(transaction.batchGet(List.of(key("a"), key("b")))))
        .containsOnlyKeys(key("a"));
    transaction.rollbackTo(start);
    assertThat(world.await(transaction.get(key("a")))).isEmpty();
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ArrowraftException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }
}
