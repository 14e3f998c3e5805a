package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * Shifts the wall clock of each node's processes with libfaketime. As with a real clock step, the
 * monotonic clock is not affected.
 *
 * @param directory holds one file with the offset of each node
 */
record NodeClocks(Path directory) {
  /** Returns the prefix that runs a command with a node's clock, which is correct at first. */
  List<String> at(int node) {
    if (!Files.exists(file(node))) {
      // The dynamic linker only warns if the library is missing.
      shift(node, Duration.ofDays(-2));
      String date =
          HostCommands.run(
              Stream.concat(prefix(node).stream(), Stream.of("date", "+%s"))
                  .toArray(String[]::new));
      assertThat(date.strip())
          .as("the time under libfaketime, which must be installed")
          .containsOnlyDigits();
      assertThat(Instant.ofEpochSecond(Long.parseLong(date.strip())))
          .isBefore(Instant.now().minus(Duration.ofDays(1)));
      shift(node, Duration.ZERO);
    }
    return prefix(node);
  }

  private List<String> prefix(int node) {
    return List.of(
        "env",
        // The dynamic linker expands $LIB.
        "LD_PRELOAD=/usr/$LIB/faketime/libfaketime.so.1",
        "FAKETIME_TIMESTAMP_FILE=" + file(node),
        "FAKETIME_CACHE_DURATION=1",
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        // Otherwise every timed wait of a JVM returns immediately.
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "NO_FAKE_STAT=1");
  }

  /** Sets the error of a node's clock, in whole seconds. It takes effect within two seconds. */
  void shift(int node, Duration offset) {
    try {
      Path next =
          Files.writeString(directory.resolve("clock"), "%+d".formatted(offset.toSeconds()));
      Files.move(next, file(node), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private Path file(int node) {
    return directory.resolve("clock-" + node);
  }
}
