package io.arrowraft.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.server.store.DiskSpace;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskSpaceTest {
  @TempDir Path directory;

  @Test
  void measuresCapacityAndFreeSpaceOfDirectory() {
    DiskSpace.Usage space = new FileDiskSpace(directory).measure();
    assertThat(space.capacityBytes()).isPositive();
    assertThat(space.availableBytes()).isBetween(0L, space.capacityBytes());
  }

  @Test
  void failsWhenDirectoryIsMissing() {
    assertThatThrownBy(() -> new FileDiskSpace(directory.resolve("gone")).measure())
        .isInstanceOf(UncheckedIOException.class);
  }
}
