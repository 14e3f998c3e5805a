package io.arrowraft.server.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalChunkFilesTest {
  @TempDir private Path root;

  @Test
  void recreatesItsDirectoryAfterItWasDeleted() throws IOException {
    LocalChunkFiles files = new LocalChunkFiles(root.resolve("chunks"));
    files.write("a", new byte[] {1, 2, 3});
    assertThat(files.read("a", 2)).containsExactly(1, 2);
    files.delete("a");
    Files.delete(files.directory());

    assertThat(files.names()).isEmpty();
    assertThatIOException().isThrownBy(() -> files.read("a", 3));
    files.delete("a");
    files.write("b", new byte[] {4});
    assertThat(files.names()).containsExactly("b");
    assertThat(files.read("b", 100)).containsExactly(4);
  }

  @Test
  void failsWithCheckedExceptionsWhenItsDirectoryIsAFile() throws IOException {
    LocalChunkFiles files = new LocalChunkFiles(Files.createFile(root.resolve("chunks")));

    assertThatIOException().isThrownBy(files::names);
    assertThatIOException().isThrownBy(() -> files.write("a", new byte[1]));
    assertThatIOException().isThrownBy(() -> files.read("a", 1));
  }
}
