package io.arrowraft.sql.execute.route.spark;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.limit.BroadcastMeter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.SparkContext$;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.util.SparkFileUtils$;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.runtime.BoxedUnit;

/**
 * An engine's use of the JVM's Spark context. The context starts on first use, restarts if it has
 * stopped, as it does when its master is lost, and stops with the last engine that used it. A
 * context that the embedding application created is used as it is, and is never stopped.
 */
public final class SparkApplication implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SparkApplication.class);

  // Spark allows one context in a JVM, so this state is static. It is guarded by the class.
  private static int users;
  private static SparkSession owned;
  private static Path scratch;

  private final Configuration settings;
  private CompletableFuture<SparkSession> started;
  private boolean counted;
  private boolean closed;

  public SparkApplication(Configuration settings) {
    this.settings = settings;
  }

  /** Returns the root session, from which all others are derived. A failed start is retried. */
  public synchronized CompletableFuture<SparkSession> session() {
    if (closed) {
      throw SqlError.INTERRUPTED.exception("The server is shutting down.");
    }
    if (started == null || (started.isDone() && !isUsable(started))) {
      CompletableFuture<SparkSession> starting = new CompletableFuture<>();
      started = starting;
      Thread thread = new Thread(() -> start(starting), "sql-spark-start");
      thread.setDaemon(true);
      thread.start();
    }
    // A statement that is cancelled cancels the future that it waits for.
    return started.copy();
  }

  private static boolean isUsable(CompletableFuture<SparkSession> done) {
    return !done.isCompletedExceptionally() && !done.join().sparkContext().isStopped();
  }

  private void start(CompletableFuture<SparkSession> result) {
    try {
      result.complete(acquire());
    } catch (Throwable failure) {
      LOG.error("Failed to start Spark", failure);
      result.completeExceptionally(
          new SqlException(
              SqlError.CLUSTER_UNAVAILABLE,
              "Spark failed to start. Check the settings %s and %s. Cause: %s"
                  .formatted(
                      SqlSettings.SPARK_MASTER.key(),
                      SqlSettings.SPARK_PROPERTIES.key(),
                      failure.getMessage()),
              failure));
    }
  }

  private SparkSession acquire() throws IOException {
    synchronized (SparkApplication.class) {
      synchronized (this) {
        if (closed) {
          throw new IllegalStateException("The server is shutting down.");
        }
        if (!counted) {
          counted = true;
          users++;
        }
      }
      if (SparkContext$.MODULE$.getActive().exists(context -> !context.isStopped())) {
        return builder().sparkContext(SparkContext$.MODULE$.getActive().get()).create();
      }
      stop();
      scratch = Files.createTempDirectory("arrowraft-spark");
      Map<String, String> properties = SparkProperties.of(settings, scratch);
      if (!SparkProperties.isLocal(properties)) {
        Path jar = scratch.resolve("arrowraft-sql-executor.jar");
        ExecutorJar.write(jar);
        properties.merge("spark.jars", jar.toUri().toString(), (given, own) -> own + "," + given);
      }
      LOG.info("Starting Spark: master={}", properties.get("spark.master"));
      SparkSession.Builder builder = builder();
      properties.forEach(builder::config);
      owned = builder.getOrCreate();
      return owned;
    }
  }

  private static SparkSession.Builder builder() {
    return SparkSession.builder()
        .withExtensions(
            extensions -> {
              extensions.injectColumnar(session -> BroadcastMeter.rule());
              return BoxedUnit.UNIT;
            });
  }

  private static void stop() throws IOException {
    if (owned != null) {
      owned.stop();
      owned = null;
    }
    if (scratch != null) {
      SparkFileUtils$.MODULE$.deleteRecursively(scratch.toFile());
      scratch = null;
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      boolean wasUser = counted && !closed;
      closed = true;
      if (!wasUser) {
        return;
      }
    }
    synchronized (SparkApplication.class) {
      if (--users == 0) {
        try {
          stop();
        } catch (IOException failure) {
          LOG.warn("Failed to delete Spark's directory: path={}", scratch, failure);
        }
      }
    }
  }
}
