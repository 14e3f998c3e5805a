package io.arrowraft.kv.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SortedSourceTest {
  @TempDir private Path directory;

  @Test
  void sortsInMemoryWhenPairsFit() {
    SortedSource sorted = sorted(shuffled(100), 1 << 20);

    assertThat(drain(sorted)).isEqualTo(ascending(100));
    assertThat(sorted.spilledRuns()).isZero();
  }

  @Test
  void spillsMergesAndDeletesRunsWhenPairsExceedMemory() throws IOException {
    SortedSource sorted = sorted(shuffled(5_000), 20_000);

    assertThat(drain(sorted)).isEqualTo(ascending(5_000));
    assertThat(sorted.spilledRuns()).isGreaterThan(10);
    sorted.close();
    try (Stream<Path> left = Files.list(directory)) {
      assertThat(left).isEmpty();
    }
  }

  @Test
  void failsPreparationWhenSourceThrows() {
    SortedSource sorted =
        new SortedSource(
            () -> {
              throw new IllegalStateException("no more rows");
            },
            options(1 << 20),
            Runnable::run);

    assertThatThrownBy(() -> sorted.prepare().join()).hasMessageContaining("no more rows");
  }

  @Test
  void failsWhenASortedRunWasTruncatedOrChanged() throws IOException {
    for (boolean truncate : List.of(true, false)) {
      try (SpilledRun run = SpilledRun.write(directory, ascending(10));
          Stream<Path> files = Files.list(directory)) {
        Path file = files.findFirst().orElseThrow();
        byte[] content = Files.readAllBytes(file);
        content[content.length - 1] ^= 1;
        Files.write(file, truncate ? new byte[0] : content);

        assertThatThrownBy(() -> Stream.generate(run::next).takeWhile(Objects::nonNull).count())
            .hasMessageContaining(file.toString());
      }
    }
  }

  @Test
  void failsWhenThePoolRejectsTheSort() {
    SortedSource sorted =
        new SortedSource(
            () -> null,
            options(1 << 20),
            task -> {
              throw new RejectedExecutionException("full");
            });

    assertThat(sorted.prepare()).isCompletedExceptionally();
  }

  private SortedSource sorted(List<KeyValue> pairs, int bytes) {
    Iterator<KeyValue> iterator = pairs.iterator();
    SortedSource sorted =
        new SortedSource(
            () -> iterator.hasNext() ? iterator.next() : null, options(bytes), Runnable::run);
    sorted.prepare().join();
    return sorted;
  }

  private ImportOptions options(int sortBytes) {
    ImportOptions defaults = ImportOptions.defaults().withSortBytes(sortBytes);
    return new ImportOptions(
        false,
        defaults.sliceBytes(),
        defaults.slicesInFlight(),
        defaults.messageBytes(),
        defaults.regionBytes(),
        defaults.sortBytes(),
        Optional.of(directory),
        defaults.sliceTimeout(),
        false);
  }

  private static List<KeyValue> drain(SortedSource sorted) {
    List<KeyValue> pairs = new ArrayList<>();
    for (KeyValue pair = sorted.next(); pair != null; pair = sorted.next()) {
      pairs.add(pair);
    }
    return pairs;
  }

  private static List<KeyValue> ascending(int count) {
    List<KeyValue> pairs = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      pairs.add(
          new KeyValue(Bytes.ofUtf8("%06d".formatted(i)), Bytes.ofUtf8("v".repeat(i % 7) + i)));
    }
    return pairs;
  }

  private static List<KeyValue> shuffled(int count) {
    List<KeyValue> pairs = ascending(count);
    Collections.shuffle(pairs, new Random(5));
    return pairs;
  }
}
