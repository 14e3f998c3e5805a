package io.arrowraft.server.coprocessor;

import static io.arrowraft.server.coprocessor.ColumnarFixture.ALL;
import static io.arrowraft.server.coprocessor.ColumnarFixture.distinct;
import static io.arrowraft.server.coprocessor.ColumnarFixture.key;
import static io.arrowraft.server.coprocessor.ColumnarFixture.scan;
import static io.arrowraft.server.coprocessor.ColumnarFixture.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.server.columnar.ColumnarConfig;
import io.arrowraft.server.coprocessor.ColumnarFixture.PlanReadResult;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.ReadView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies random table operations and background work, and compares plan results with an in-memory
 * multi-version map.
 */
class ColumnarModelTest {
  private static final int ROWS = 200;
  private static final int STEPS = 600;
  private static final long DELETED = -1;

  /**
   * The expected table contents: for each row, its values by commit timestamp. Values are unique.
   */
  private final NavigableMap<Long, NavigableMap<Long, Long>> model = new TreeMap<>();

  private RandomGenerator random;
  private ColumnarFixture table;
  private long now = 100;
  private long safePoint = 100;
  private long fromChunks;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("columnar.seeds", 12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void planResultsMatchModel(long seed) {
    random = new SplittableRandom(seed);
    table =
        new ColumnarFixture(
            new ColumnarConfig(
                random.nextInt(4, 150),
                random.nextInt(0, 8),
                random.nextInt(8_000),
                random.nextInt(1_000, 20_000),
                random.nextInt(2_000, 20_000),
                Duration.ofMillis(random.nextInt(1, 200))));
    IntStream.range(0, ROWS).forEach(i -> commit());
    IntStream.range(0, STEPS).forEach(i -> step());
    assertThat(fromChunks).isGreaterThan(ROWS);
  }

  private void step() {
    int dice = random.nextInt(100);
    if (dice < 35) {
      commit();
    } else if (dice < 60) {
      compare();
    } else if (dice < 80) {
      table.loop.runNext();
    } else if (dice < 88) {
      table.finishBuilds();
    } else if (dice < 93) {
      table.duringBuild = this::interfere;
    } else if (dice < 95) {
      table.restart();
    } else {
      reshape();
    }
  }

  private void interfere() {
    commit();
    if (random.nextInt(4) == 0) {
      reshape();
    }
    compare();
  }

  private NavigableMap<Long, Long> versions(long row) {
    return model.computeIfAbsent(row, absent -> new TreeMap<>());
  }

  /** Commits a random change. Timestamps increase for each row, but not across rows. */
  private void commit() {
    long row = random.nextInt(ROWS);
    now += 10;
    long commitTs =
        Math.max(
            now - random.nextInt(60),
            2 + Math.max(safePoint, versions(row).isEmpty() ? 0 : versions(row).lastKey()));
    int dice = random.nextInt(10);
    versions(row).put(commitTs, dice < 2 ? DELETED : now);
    if (dice < 2) {
      table.delete(row, commitTs);
    } else if (dice < 4) {
      table.putLong(row, now, commitTs, 300);
    } else {
      table.put(row, now, commitTs);
    }
  }

  private void reshape() {
    long row = Math.max(0, table.regions.lastKey()) + random.nextInt(1, ROWS / 2);
    int dice = random.nextInt(10);
    now += 10;
    if (dice < 3 && table.regions.size() > 1) {
      table.merge();
    } else if (dice < 5) {
      table.split(row);
    } else if (dice < 7) {
      collectGarbage();
    } else if (dice < 8) {
      table.deleteRange(row, row + 5);
      model.subMap(row, row + 5).clear();
    } else {
      Consumer<WriteBatch.Put> bypassLog = dice == 8 ? table.store::ingest : table.store::install;
      bypassLog.accept(version(row, now, now));
      versions(row).put(now, now);
    }
  }

  private void collectGarbage() {
    safePoint = Math.max(safePoint, now - random.nextInt(200));
    model.forEach(
        (row, versions) -> {
          NavigableMap<Long, Long> old = versions.headMap(safePoint, true);
          while (old.size() > 1 || old.containsValue(DELETED)) {
            table.collect(row, old.pollFirstEntry().getKey());
          }
        });
  }

  private void compare() {
    long readTs = random.nextBoolean() ? now : Math.max(safePoint, now - random.nextInt(300));
    long gap = random.nextInt(ROWS);
    KeyRange[] ranges = {
      new KeyRange(ALL.start(), key(gap)), new KeyRange(key(gap + random.nextInt(20)), ALL.end())
    };
    long column = random.nextInt(4) == 0 ? 3 : 2;
    List<Long> expected = new ArrayList<>();
    model.forEach(
        (row, versions) -> {
          Map.Entry<Long, Long> seen = versions.floorEntry(readTs);
          if (seen != null
              && seen.getValue() != DELETED
              && Stream.of(ranges).anyMatch(range -> range.contains(key(row)))) {
            expected.add(column == 2 ? seen.getValue() : -seen.getValue());
          }
        });
    boolean ordered = random.nextBoolean();
    PlanReadResult result =
        table.read(ordered ? scan(column) : distinct(column), ReadView.at(readTs), ranges);
    if (!ordered) {
      Collections.sort(expected);
      Collections.sort(result.values());
    }
    assertThat(result.values()).as("at %d", readTs).isEqualTo(expected);
    fromChunks += result.fromChunks();
  }
}
