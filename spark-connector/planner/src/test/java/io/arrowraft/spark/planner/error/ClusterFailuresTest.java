package io.arrowraft.spark.planner.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.execution.streaming.runtime.QueryExecutionThread;
import org.apache.spark.sql.execution.streaming.runtime.StreamExecution;
import org.junit.jupiter.api.Test;

class ClusterFailuresTest {
  private static Throwable failureOfInterruptedCall() {
    return catchThrowable(
        () ->
            ClusterFailures.translated(
                () -> {
                  throw new CancellationException("interrupted while waiting");
                }));
  }

  @Test
  void interruptOfStreamThreadIsRecognizedBySparkAsStop() throws Exception {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    new QueryExecutionThread("stream") {
      @Override
      public void run() {
        failure.complete(failureOfInterruptedCall());
      }
    }.start();
    assertThat(StreamExecution.isInterruptionException(failure.get(1, TimeUnit.MINUTES), null))
        .isTrue();
  }

  @Test
  void interruptOfOtherThreadRemainsCancellation() {
    assertThat(failureOfInterruptedCall()).isInstanceOf(CancellationException.class);
  }
}
