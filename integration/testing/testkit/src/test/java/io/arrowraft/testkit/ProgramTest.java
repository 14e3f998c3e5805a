package io.arrowraft.testkit;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
  private static final Program SHELL = Program.of("sh", "-c");

  @Test
  void passesInputEnvironmentAndDirectoryAndCapturesBothStreams(@TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("file"), "b");
    Program shell = SHELL.withInput("é").in(directory).withEnvironment(Map.of("WORD", "c"));

    assertThat(shell.run("cat - file; echo $WORD >&2; exit 3").exitedWith(3)).isEqualTo("ébc\n");
    assertThat(SHELL.run("cat; echo $WORD").success()).as("the original program").isBlank();
  }

  @Test
  void failsIfProgramDoesNotExitInTime() {
    assertThatThrownBy(() -> SHELL.withTimeout(Duration.ofMillis(20)).run("exec sleep 600"))
        .hasMessageContaining("did not exit within");
  }

  @Test
  void reportsOutputOfProgramThatExitsBeforeItIsReady() {
    assertThatThrownBy(() -> SHELL.start("echo broken; exit 2").awaitReady())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("exited early with code 2: broken");
  }

  @Test
  void closingKillsDescendants() {
    ProcessHandle child;
    try (RunningProgram parent = SHELL.start("sleep 600 & echo ready; wait").awaitReady()) {
      child = parent.handle().children().findFirst().orElseThrow();
    }
    // In a container without an init process, the child remains as a zombie, which has no command.
    await("the child to exit").until(() -> child.info().command().isEmpty());
  }
}
