package io.arrowraft.storage.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.mvcc.ChangeScan.ChangeFilter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Checks change scans between two timestamps against a reference model that holds every version of
 * every key.
 */
class ChangeScanTest {
  private static final ChangeScan.Limits LARGE_PAGE = new ChangeScan.Limits(1 << 20, 1 << 20);

  private final MemoryEngine engine = new MemoryEngine();

  /**
   * The reference model: each key's values by commit timestamp, newest first. An empty optional
   * represents a delete.
   */
  private final TreeMap<Bytes, TreeMap<Long, Optional<Bytes>>> model = new TreeMap<>();

  private void put(String key, long startTs, long commitTs, String value) {
    boolean isShort = value.length() < 10;
    write(
        key,
        commitTs,
        new Write(
            WriteType.PUT,
            startTs,
            isShort ? Bytes.ofUtf8(value) : null,
            commitTs % 3 == 0,
            OptionalLong.empty(),
            commitTs % 2,
            Bytes.EMPTY));
    if (!isShort) {
      WriteBatch batch = new WriteBatch();
      byte[] stored = MvccKeys.withTimestamp(Memcomparable.encode(Bytes.ofUtf8(key)), startTs);
      batch.put(ColumnFamily.DEFAULT, stored, Bytes.ofUtf8(value).toByteArray());
      engine.write(batch, false);
    }
    history(key).put(commitTs, Optional.of(Bytes.ofUtf8(value)));
  }

  private void mark(String key, long commitTs, WriteType type) {
    write(
        key,
        commitTs,
        new Write(type, commitTs - 1, null, false, OptionalLong.empty(), 0, Bytes.EMPTY));
    if (type == WriteType.DELETE) {
      history(key).put(commitTs, Optional.empty());
    }
  }

  private TreeMap<Long, Optional<Bytes>> history(String key) {
    return model.computeIfAbsent(
        Bytes.ofUtf8(key), any -> new TreeMap<>(Comparator.reverseOrder()));
  }

  private void write(String key, long commitTs, Write write) {
    WriteBatch batch = new WriteBatch();
    byte[] encoded = Memcomparable.encode(Bytes.ofUtf8(key));
    batch.put(ColumnFamily.WRITE, MvccKeys.withTimestamp(encoded, commitTs), write.encode());
    engine.write(batch, false);
  }

  private List<String> changes(KeyRange range, ChangeFilter filter, ChangeScan.Limits limits) {
    List<String> found = new ArrayList<>();
    Optional<ChangeScan.Position> from = Optional.empty();
    do {
      ChangeScan.Page page = ChangeScan.run(engine, range, filter, from, limits);
      page.changes().forEach(change -> found.add(describe(change)));
      from = page.nextPage();
    } while (from.isPresent());
    return found;
  }

  private static String describe(MvccChange change) {
    return describe(change.key(), change.commitTs(), change.value(), change.previous());
  }

  private static String describe(
      Bytes key, long commitTs, Optional<Bytes> value, Optional<Bytes> previous) {
    return key + "@" + commitTs + " " + text(previous) + " -> " + text(value);
  }

  private static String text(Optional<Bytes> value) {
    return value
        .map(bytes -> new String(bytes.toByteArray(), StandardCharsets.UTF_8))
        .orElse("none");
  }

  @Test
  void returnsNewAndPreviousValueOfEachCommit() {
    put("k", 8, 10, "x");
    put("k", 15, 20, "a value that is long");
    mark("k", 25, WriteType.LOCK);
    mark("k", 30, WriteType.DELETE);
    put("k", 31, 32, "later");
    put("quiet", 5, 9, "y");

    Bytes key = Bytes.ofUtf8("k");
    assertThat(changes(KeyRange.ALL, new ChangeFilter(10, 31, true, false), LARGE_PAGE))
        .containsExactly(
            key + "@30 a value that is long -> none", key + "@20 x -> a value that is long");
    assertThat(changes(KeyRange.ALL, new ChangeFilter(10, 31, true, true), LARGE_PAGE))
        .containsExactly(key + "@30 x -> none");
  }

  @Test
  void returnsStartTimestampAndTransactionSource() {
    put("k", 4, 7, "x");
    ChangeScan.Page page =
        ChangeScan.run(
            engine,
            KeyRange.ALL,
            new ChangeFilter(0, 10, false, false),
            Optional.empty(),
            LARGE_PAGE);
    assertThat(page.changes()).singleElement().extracting(MvccChange::startTs).isEqualTo(4L);
    assertThat(page.changes()).singleElement().extracting(MvccChange::txnSource).isEqualTo(1L);
  }

  @Test
  void omitsRecordWithGcFenceAfterNewerVersionIsGarbageCollected() {
    // A late rollback at timestamp 6 rewrote this record, which a DELETE at timestamp 8 had
    // superseded. The DELETE has since been garbage collected (correctness rule 34).
    write(
        "k",
        6,
        new Write(WriteType.PUT, 5, Bytes.ofUtf8("x"), true, OptionalLong.of(8), 0, Bytes.EMPTY));
    assertThat(changes(KeyRange.ALL, new ChangeFilter(0, 7, true, false), LARGE_PAGE)).hasSize(1);
    assertThat(changes(KeyRange.ALL, new ChangeFilter(0, 9, true, false), LARGE_PAGE)).isEmpty();
    put("k", 11, 12, "y");
    assertThat(changes(KeyRange.ALL, new ChangeFilter(0, 20, true, false), LARGE_PAGE))
        .containsExactly(Bytes.ofUtf8("k") + "@12 none -> y");
  }

  @Test
  void reportsMissingLongValueAsCorruption() {
    write("k", 6, new Write(WriteType.PUT, 5, null, false, OptionalLong.empty(), 0, Bytes.EMPTY));
    assertThatThrownBy(
            () -> changes(KeyRange.ALL, new ChangeFilter(0, 9, false, false), LARGE_PAGE))
        .isInstanceOf(CorruptDataException.class);
    assertThat(changes(KeyRange.ALL, new ChangeFilter(6, 9, true, false), LARGE_PAGE)).isEmpty();
  }

  @Test
  void matchesReferenceModelForRandomHistoriesAndPageSizes() {
    for (int seed = 0; seed < 40; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ChangeScanTest each = new ChangeScanTest();
      each.fill(random);
      for (int query = 0; query < 10; query++) {
        long after = random.nextLong(0, 120);
        ChangeFilter filter =
            new ChangeFilter(
                after, after + random.nextLong(0, 60), random.nextBoolean(), random.nextBoolean());
        KeyRange range =
            Memcomparable.encode(
                new KeyRange(key(random.nextInt(0, 4)), key(random.nextInt(4, 9))));
        ChangeScan.Limits limits =
            new ChangeScan.Limits(random.nextLong(1, 200), random.nextLong(1, 30));
        assertThat(each.changes(range, filter, limits))
            .as("seed %d, %s, %s, %s", seed, filter, range, limits)
            .isEqualTo(each.expected(range, filter));
      }
    }
  }

  private static Bytes key(int number) {
    return Bytes.ofUtf8("key" + number);
  }

  private void fill(SplittableRandom random) {
    for (int number = 0; number < 8; number++) {
      String key = "key" + number;
      long spacing = random.nextLong(2, 60);
      for (long ts = random.nextLong(2, 20); ts < 180; ts += random.nextLong(2, 2 + spacing)) {
        switch (random.nextInt(6)) {
          case 0 -> mark(key, ts, WriteType.DELETE);
          case 1 -> mark(key, ts, WriteType.LOCK);
          case 2 -> write(key, ts, Write.rollback(ts, random.nextBoolean()));
          case 3 -> put(key, ts - 1, ts, "a longer value, of " + ts);
          default -> put(key, ts - 1, ts, "v" + ts);
        }
      }
    }
  }

  private List<String> expected(KeyRange range, ChangeFilter filter) {
    List<String> expected = new ArrayList<>();
    for (Map.Entry<Bytes, TreeMap<Long, Optional<Bytes>>> key : model.entrySet()) {
      if (!range.contains(Memcomparable.encode(key.getKey()))) {
        continue;
      }
      boolean taken = false;
      for (Map.Entry<Long, Optional<Bytes>> version : key.getValue().entrySet()) {
        long ts = version.getKey();
        if (ts <= filter.after() || ts > filter.upTo() || (taken && filter.newestOnly())) {
          continue;
        }
        taken = true;
        long before = filter.newestOnly() ? filter.after() : ts - 1;
        Map.Entry<Long, Optional<Bytes>> older = key.getValue().ceilingEntry(before);
        Optional<Bytes> previous =
            filter.previousValues() && older != null ? older.getValue() : Optional.empty();
        expected.add(describe(key.getKey(), ts, version.getValue(), previous));
      }
    }
    return expected;
  }
}
