package io.arrowraft.sql.flight;

import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.micrometer.core.instrument.Counter;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory and threads that all Flight SQL sessions of a server share.
 *
 * @param workers runs calls, which block
 * @param timer runs timeouts, which must not block
 */
record FlightResources(
    SqlEngine engine,
    BufferAllocator allocator,
    ExecutorService workers,
    ScheduledExecutorService timer,
    Counter columnarRows,
    Counter convertedRows)
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlightResources.class);
  private static final int SHUTDOWN_SECONDS = 10;

  static FlightResources create(SqlEngine engine) {
    ScheduledThreadPoolExecutor timer =
        new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("flight-timer", true));
    timer.setRemoveOnCancelPolicy(true);
    return new FlightResources(
        engine,
        new RootAllocator(engine.context().settings().get(SqlSettings.FLIGHT_MEMORY_MAX)),
        Executors.newCachedThreadPool(new DefaultThreadFactory("flight-call", true)),
        timer,
        resultRows(engine, "batches"),
        resultRows(engine, "rows"));
  }

  private static Counter resultRows(SqlEngine engine, String source) {
    return Counter.builder("arrowraft_sql_flight_result_rows_total")
        .description(
            "Rows of Flight SQL results, by whether the query produced Arrow batches or rows.")
        .tag("source", source)
        .register(engine.context().meters());
  }

  Configuration settings() {
    return engine.context().settings();
  }

  Duration transferTimeout() {
    return settings().get(SqlSettings.FLIGHT_TRANSFER_TIMEOUT);
  }

  @Override
  public void close() {
    timer.shutdownNow();
    workers.shutdown();
    try {
      if (workers.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
        allocator.close();
      } else {
        LOG.warn("Flight SQL calls are still running after the server was closed");
        workers.shutdownNow();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (IllegalStateException leak) {
      LOG.warn("Flight SQL did not release all of its memory", leak);
    }
  }
}
