package io.arrowraft.server.columnar;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionObserver;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the catalog for the columnar policies of the tables: once a minute, and soon after an
 * import or the arrival of a replica with table data. After such an event the interval doubles from
 * half a second, because a load may publish its table only after the last import. Thread-safe.
 */
public final class PolicyRefresh implements RegionObserver {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyRefresh.class);
  private static final Duration INTERVAL_MIN = Duration.ofMillis(500);
  private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);
  private static final byte TABLE_PREFIX = 't';

  private final Supplier<CompletableFuture<List<TableSchema>>> catalog;
  private final Consumer<List<TableSchema>> tables;
  private final EventLoop loop;
  private final AtomicBoolean eventPending = new AtomicBoolean();
  private volatile boolean running;

  // Confined to the loop.
  private Duration interval = INTERVAL_MAX;
  private long latestTimer;
  private boolean reading;

  /**
   * Creates a refresh that does nothing until {@link #start}.
   *
   * @param catalog reads the schemas of the tables that have a policy, within a deadline and
   *     without blocking
   * @param tables receives each result; must not block
   */
  public PolicyRefresh(
      Supplier<CompletableFuture<List<TableSchema>>> catalog,
      Consumer<List<TableSchema>> tables,
      EventLoop loop) {
    this.catalog = catalog;
    this.tables = tables;
    this.loop = loop;
  }

  public void start() {
    running = true;
    loop.schedule(eventPending.get() ? INTERVAL_MIN : INTERVAL_MAX, this::refresh);
  }

  public void stop() {
    running = false;
  }

  @Override
  public void onEvent(RegionEvent event) {
    boolean newRows =
        event instanceof RegionEvent.Ingested
            || (event instanceof RegionEvent.Created created && bordersOnTable(created.region()))
            || (event instanceof RegionEvent.SnapshotInstalled installed
                && bordersOnTable(installed.region()));
    if (newRows && eventPending.compareAndSet(false, true) && running) {
      loop.schedule(INTERVAL_MIN, this::refresh);
    }
  }

  /** Excludes raw data, and the only region of a small cluster, which the periodic read covers. */
  private static boolean bordersOnTable(Region region) {
    return List.of(region.getStartKey(), region.getEndKey()).stream()
        .anyMatch(key -> !key.isEmpty() && key.byteAt(0) == TABLE_PREFIX);
  }

  private void refresh() {
    if (!running) {
      return;
    }
    Duration doubled = eventPending.getAndSet(false) ? INTERVAL_MIN : interval.multipliedBy(2);
    interval = doubled.compareTo(INTERVAL_MAX) < 0 ? doubled : INTERVAL_MAX;
    long timer = ++latestTimer;
    loop.schedule(
        interval,
        () -> {
          if (timer == latestTimer) {
            refresh();
          }
        });
    if (!reading) {
      reading = true;
      CompletableFuture<Void> unused = catalog.get().handleAsync(this::onRead, loop);
    }
  }

  private Void onRead(List<TableSchema> schemas, Throwable failure) {
    reading = false;
    if (failure == null) {
      tables.accept(schemas);
    } else if (running) {
      LOG.atInfo()
          .addKeyValue("problem", failure.toString())
          .log("Failed to read the columnar policies of the tables; the previous ones remain");
    }
    return null;
  }
}
