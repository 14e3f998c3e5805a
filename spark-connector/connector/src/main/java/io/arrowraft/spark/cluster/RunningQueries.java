package io.arrowraft.spark.cluster;

import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.threads.Blocking;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.cluster.SnapshotRead;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.HoldTimes;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerApplicationEnd;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.scheduler.SparkListenerExecutorMetricsUpdate;
import org.apache.spark.scheduler.SparkListenerStageCompleted;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.sql.execution.SQLExecution;
import org.apache.spark.sql.execution.ui.SparkListenerSQLExecutionEnd;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds service safe points for running queries. A timestamp is held from the time the query's
 * first tasks are planned until the query finishes or fails. Nothing is held for a query that is
 * planned but never run.
 *
 * <p>Spark plans the tasks of a Dataset only once. When it reruns them, for a second action or to
 * recompute lost cache partitions, only the scheduler is involved: it calls each task's {@code
 * preferredLocations} and then submits the stage. {@link SnapshotRead} turns that call into an
 * event, which reaches this listener just before the stage event. The safe point is then registered
 * while the stage starts and is held until the enclosing query ends or, if there is none, until the
 * stage ends.
 *
 * <p>A finished query transfers its safe point to {@link IdlePlans}, because its plan may run
 * again.
 *
 * <p>Thread-safe. Events arrive on a single thread, which this class never blocks.
 */
public final class RunningQueries extends SparkListener {
  private static final Logger LOG = LoggerFactory.getLogger(RunningQueries.class);
  private static final Duration REGISTRATION_TIMEOUT = Duration.ofMinutes(1);

  /**
   * One instance per Spark context. A JVM has one active context at a time, but tests create
   * several.
   */
  private static final Map<SparkContext, RunningQueries> BY_CONTEXT = new IdentityHashMap<>();

  private final SparkContext context;
  private final AtomicLong registrationCount = new AtomicLong();
  private final Map<Versions, Held> held = new HashMap<>();
  private final IdlePlans idle = new IdlePlans(this::registration);

  /**
   * Reads scheduled in a stage whose submission event has not arrived yet. Confined to the listener
   * thread.
   */
  private final Set<SnapshotRead> scheduled = new LinkedHashSet<>();

  private record Versions(String cluster, long timestamp) {}

  /**
   * The service safe point for one timestamp.
   *
   * @param plans weakly referenced plans that read at this timestamp
   */
  private record Held(
      ReadableCluster cluster,
      HoldTimes times,
      CompletableFuture<ReadableCluster.Hold> registration,
      Set<User> users,
      Set<SnapshotRead> plans) {}

  /** A query or stage for which a timestamp is held. */
  private sealed interface User permits Query, Stage {}

  private record Query(long executionId) implements User {}

  private record Stage(int id) implements User {}

  /**
   * Reports that tasks of a scan are about to run.
   *
   * @param queued set while the event is in the listener bus, so that a stage does not post one for
   *     each task
   */
  private record TasksScheduled(SnapshotRead read, AtomicBoolean queued)
      implements SparkListenerEvent {
    @Override
    public boolean logEvent() {
      return false;
    }
  }

  private RunningQueries(SparkContext context) {
    this.context = context;
  }

  /** Returns the instance for an application. The first call registers it as a listener. */
  public static RunningQueries of(SparkContext context) {
    synchronized (BY_CONTEXT) {
      return BY_CONTEXT.computeIfAbsent(
          context,
          absent -> {
            RunningQueries queries = new RunningQueries(context);
            context.addSparkListener(queries);
            return queries;
          });
    }
  }

  /**
   * Called when the tasks of a scan are planned. If a query is running on this thread, registers a
   * service safe point for it and waits for the registration.
   *
   * @throws RuntimeException a {@link TikvException} if the timestamp has already been garbage
   *     collected
   */
  public void onTasksPlanned(SnapshotRead read) {
    if (read.times().atMost().isZero()) {
      return;
    }
    TasksScheduled event = new TasksScheduled(read, new AtomicBoolean());
    read.setScheduleListener(
        () -> {
          if (event.queued().compareAndSet(false, true)) {
            context.listenerBus().post(event);
          }
        });
    Optional<Query> query = query(context::getLocalProperty);
    if (query.isEmpty()) {
      return;
    }
    ClusterFailures.translated(
        () ->
            Blocking.await(
                hold(read, query.get()),
                REGISTRATION_TIMEOUT,
                () ->
                    TikvException.of(
                        TikvException.Code.NO_PLACEMENT_DRIVER,
                        "Timed out after "
                            + Durations.format(REGISTRATION_TIMEOUT)
                            + " while registering a service safe point for the query. Check that"
                            + " the placement driver is reachable.")));
    if (SQLExecution.getQueryExecution(query.get().executionId()) == null) {
      // A helper thread planned this scan, and its query has ended in the meantime.
      ended(query.get());
    }
  }

  /**
   * Returns the query identified by Spark's local properties. Prefers the root execution, because
   * nested executions read at its timestamp.
   */
  private static Optional<Query> query(UnaryOperator<String> properties) {
    return Optional.ofNullable(properties.apply(SQLExecution.EXECUTION_ROOT_ID_KEY()))
        .or(() -> Optional.ofNullable(properties.apply(SQLExecution.EXECUTION_ID_KEY())))
        .map(id -> new Query(Long.parseLong(id)));
  }

  private synchronized CompletableFuture<ReadableCluster.Hold> hold(SnapshotRead read, User user) {
    Versions versions = new Versions(read.cluster().address(), read.timestamp());
    Held known = held.get(versions);
    if (known != null && !known.registration().isCompletedExceptionally()) {
      known.users().add(user);
      known.plans().add(read);
      return known.registration();
    }
    Held created =
        new Held(
            read.cluster(),
            read.times(),
            registration(read.cluster(), versions.timestamp(), read.times()),
            new HashSet<>(Set.of(user)),
            Collections.newSetFromMap(new WeakHashMap<>()));
    created.plans().add(read);
    held.put(versions, created);
    return created.registration();
  }

  private CompletableFuture<ReadableCluster.Hold> registration(
      ReadableCluster cluster, long timestamp, HoldTimes times) {
    String service =
        "spark-"
            + context.applicationId()
            + "-"
            + registrationCount.incrementAndGet()
            + "-"
            + Long.toUnsignedString(timestamp);
    LOG.debug("Registering a service safe point: service={}", service);
    return cluster.holdVersions(service, timestamp, times);
  }

  @Override
  public void onOtherEvent(SparkListenerEvent event) {
    if (event instanceof TasksScheduled tasks) {
      tasks.queued().set(false);
      scheduled.add(tasks.read());
    } else if (event instanceof SparkListenerSQLExecutionEnd end) {
      ended(new Query(end.executionId()));
    }
  }

  @Override
  public void onStageSubmitted(SparkListenerStageSubmitted submitted) {
    if (scheduled.isEmpty()) {
      return;
    }
    Properties properties = submitted.properties();
    User user =
        query(name -> properties == null ? null : properties.getProperty(name))
            .map(User.class::cast)
            .orElseGet(() -> new Stage(submitted.stageInfo().stageId()));
    for (SnapshotRead read : scheduled) {
      try {
        hold(read, user)
            .whenComplete(
                (hold, failure) -> {
                  if (failure != null) {
                    // Logging is enough: the stores will reject the reads if the versions have been
                    // garbage collected.
                    LOG.warn("Failed to register a service safe point: user={}", user, failure);
                  }
                });
      } catch (RuntimeException failure) {
        LOG.warn("Failed to register a service safe point: user={}", user, failure);
      }
    }
    scheduled.clear();
  }

  @Override
  public void onStageCompleted(SparkListenerStageCompleted completed) {
    ended(new Stage(completed.stageInfo().stageId()));
  }

  /**
   * Expires idle plans. This event serves as a timer, because executors and the driver send it
   * every few seconds.
   */
  @Override
  public void onExecutorMetricsUpdate(SparkListenerExecutorMetricsUpdate update) {
    expireIdlePlans(SystemTime.INSTANCE.nanos());
  }

  synchronized void expireIdlePlans(long nowNanos) {
    idle.releaseExpired(nowNanos);
  }

  @Override
  public void onApplicationEnd(SparkListenerApplicationEnd end) {
    release(user -> true);
    synchronized (this) {
      idle.close();
    }
    synchronized (BY_CONTEXT) {
      BY_CONTEXT.remove(context);
    }
    SharedClients.instance().closeAll();
  }

  private void ended(User ended) {
    // Spark drops events when its queue is full, so also release any other query that has ended.
    release(
        user ->
            user.equals(ended)
                || (user instanceof Query query
                    && SQLExecution.getQueryExecution(query.executionId()) == null));
  }

  private synchronized void release(java.util.function.Predicate<User> isFinished) {
    for (Iterator<Map.Entry<Versions, Held>> each = held.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<Versions, Held> entry = each.next();
      Held read = entry.getValue();
      read.users().removeIf(isFinished);
      if (read.users().isEmpty()) {
        each.remove();
        idle.add(
            new IdlePlans.Plans(
                read.cluster(), entry.getKey().timestamp(), read.times(), read.plans()),
            read.registration(),
            SystemTime.INSTANCE.nanos());
      }
    }
  }

  /** Returns the number of timestamps held by running queries. */
  synchronized int timestampsHeld() {
    return held.size();
  }
}
