package io.arrowraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the launcher's shell functions, with {@code echo} in place of the JVM. */
class LaunchScriptTest {
  @TempDir private Path cache;

  @Test
  void usesClassArchiveOnlyIfItsChecksumMatches() throws IOException {
    String trained = "printf classes >\"$archive.$$\"; train; ";
    assertThat(launch(trained, "ctl")).contains("-XX:SharedArchiveFile=");

    assertThat(launch(trained + "printf class >\"$archive\"; ", "ctl"))
        .contains("checksum does not match", "io.arrowraft.cli.ArrowraftCommand ctl")
        .doesNotContain("-XX:SharedArchiveFile=");
  }

  @Test
  void backupAndRestoreExitWhenMemoryRunsOut() throws IOException {
    assertThat(launch("", "restore")).contains("-XX:+ExitOnOutOfMemoryError");
    assertThat(launch("", "backup")).contains("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void upUsesOptimizingCompilerOnlyForLargeDemo() throws IOException {
    String onlyC1 = "-XX:TieredStopAtLevel=1";
    assertThat(launch("", "up --demo=1")).doesNotContain(onlyC1);
    assertThat(launch("", "up --no-sql --demo 10")).doesNotContain(onlyC1);
    assertThat(launch("", "up --demo=0.01")).contains(onlyC1);
    assertThat(launch("", "up --demo --stores 3")).contains(onlyC1);
  }

  private String launch(String before, String command) throws IOException {
    Path stamp = Files.writeString(cache.resolve("stamp"), "");
    assertThat(stamp.toFile().setLastModified(0)).isTrue();
    String script =
        "set -eu; . ../../dist/launch.sh; java=echo version=17 java_build=test class_path=none;"
            + " choose_archive \"$0\"; "
            + before
            + "launch \"$0/stamp\" "
            + command;
    return Program.of("sh", "-c", script, cache).run().output();
  }
}
