package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.pd.client.PdException;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class FatalExitTest {
  @Test
  void fullDiskHasDedicatedExitCodeAndRemedy() {
    FatalExit exit =
        FatalExit.of(
            "raft log",
            new CompletionException(
                new EngineException(
                    EngineException.Kind.DISK_FULL, "writing to /data/log failed: no space")));

    assertThat(exit.code()).isEqualTo(5);
    assertThat(exit.text())
        .isEqualTo(
            "Stopped because of a disk error (raft log): writing to /data/log failed: no"
                + " space. Remedy: free up space on the disk that holds this directory, then restart the node");
  }

  @Test
  void mapsEachKindOfFailureToItsExitCode() {
    assertThat(FatalExit.of("a", new EngineException(EngineException.Kind.IO, "m")).code())
        .isEqualTo(4);
    assertThat(FatalExit.of("a", CorruptDataException.withoutLocation("m", null)).code())
        .isEqualTo(6);
    assertThat(FatalExit.of("a", new IllegalStateException("m")).code()).isEqualTo(3);
  }

  @Test
  void removedStoreHasDedicatedExitCode() {
    PdException removal =
        new PdException(PdException.Code.STORE_REMOVED, "PutStore: store 4 has been removed");

    assertThat(FatalExit.of("run", new CompletionException(removal)))
        .isEqualTo(FatalExit.removed(removal));
    assertThat(FatalExit.removed(removal).code()).isEqualTo(7);
    assertThat(FatalExit.removed(removal).text()).contains("store 4 has been removed");
  }
}
