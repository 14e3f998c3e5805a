package io.arrowraft.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.engine.EngineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path root;

  @Test
  void persistsFirstOwnerOfNewDirectory() {
    try (DataDirectory directory = DataDirectory.open(root.resolve("new"))) {
      assertThat(directory.owner()).isEmpty();
      directory.claim(new DataDirectory.Owner("store", 7, 4));
    }
    try (DataDirectory directory = DataDirectory.open(root.resolve("new"))) {
      assertThat(directory.owner()).contains(new DataDirectory.Owner("store", 7, 4));
      directory.claim(new DataDirectory.Owner("store", 7, 4));
    }
  }

  @Test
  void rejectsDirectoryOfAnotherClusterNodeOrRole() {
    try (DataDirectory directory = DataDirectory.open(root)) {
      directory.claim(new DataDirectory.Owner("store", 7, 4));

      assertThatThrownBy(() -> directory.claim(new DataDirectory.Owner("store", 8, 4)))
          .isInstanceOfSatisfying(
              EngineException.class,
              e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.FOREIGN_DIRECTORY))
          .hasMessage(
              "Data directory "
                  + root
                  + " belongs to cluster 7, not to cluster 8. Use this node's own directory or an"
                  + " empty one.");
      assertThatThrownBy(() -> directory.claim(new DataDirectory.Owner("store", 7, 5)))
          .hasMessageContaining("belongs to node 4, not to node 5");
      assertThatThrownBy(() -> directory.claim(new DataDirectory.Owner("pd", 7, 4)))
          .hasMessageContaining("belongs to role store, not to role pd");
    }
  }

  @Test
  void rejectsSecondOpenWhileLocked() {
    try (DataDirectory first = DataDirectory.open(root)) {
      assertThatThrownBy(() -> DataDirectory.open(first.root()))
          .hasMessage(
              "Data directory %s is in use by another process (pid %d). Stop that process (kill %d)"
                  + " or choose another directory.",
              root, ProcessHandle.current().pid(), ProcessHandle.current().pid());
    }
    DataDirectory.open(root).close();
  }

  @Test
  void writesFormatVersionBeforeDirectoryHasOwner() throws IOException {
    DataDirectory.open(root).close();

    assertThat(root.resolve("ARROWRAFT")).hasContent("format=3");
    try (DataDirectory directory = DataDirectory.open(root)) {
      assertThat(directory.owner()).isEmpty();
    }
  }

  @Test
  void rejectsOlderFormatWithMigrationHint() throws IOException {
    Files.writeString(root.resolve("ARROWRAFT"), "format=2\nrole=store\n");

    assertThatThrownBy(() -> DataDirectory.open(root))
        .hasMessageContaining("has format version 2, but this release supports only version 3")
        .hasMessageContaining("load it into a new cluster");
  }

  @Test
  void reservesSpaceOnceAndReleasesItWhenDisabled() throws IOException {
    Path reserve = root.resolve("ARROWRAFT.reserve");
    DiskOptions some = DiskOptions.defaults().withReservedBytes((1 << 20) + 5);
    DataDirectory.open(root, some).close();
    assertThat(reserve).hasSize((1 << 20) + 5);
    DataDirectory.open(root, some).close();
    assertThat(reserve).hasSize((1 << 20) + 5);
    DataDirectory.open(root, DiskOptions.defaults()).close();
    assertThat(reserve).doesNotExist();
  }

  @Test
  void doesNotReserveSpaceWhenTooLittleIsFree() throws IOException {
    long tooMuch = Files.getFileStore(root).getUsableSpace() / 2;
    DataDirectory.open(root, DiskOptions.defaults().withReservedBytes(tooMuch)).close();

    assertThat(root.resolve("ARROWRAFT.reserve")).doesNotExist();
  }

  @Test
  void rejectsNewerFormatVersion() throws IOException {
    Files.writeString(root.resolve("ARROWRAFT"), "format=99\nrole=store\n");

    assertThatThrownBy(() -> DataDirectory.open(root))
        .hasMessageContaining("has format version 99, but this release supports only version 3");
    Files.delete(root.resolve("ARROWRAFT"));
    DataDirectory.open(root).close();
  }

  @Test
  void reportsMalformedOwnerFileAsCorruption() throws IOException {
    Files.writeString(root.resolve("ARROWRAFT"), "format=3\nrole=store\ncluster=x\nnode=1\n");

    assertThatThrownBy(() -> DataDirectory.open(root))
        .isInstanceOfSatisfying(
            EngineException.class,
            e -> assertThat(e.kind()).isEqualTo(EngineException.Kind.CORRUPTION));
  }
}
