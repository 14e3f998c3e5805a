package io.arrowraft.sql.execute.local;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.local.access.StoredSizes;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.optimize.CatalystSetup;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import io.micrometer.core.instrument.Counter;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;

/** Runs plans in the server, on the table API. Thread-safe. */
public final class LocalExecutor {
  private static final int IDLE_TREES_PER_PLAN_MAX = 64;

  /** A plan that has just read at most this many rows is expected to do so again. */
  private static final long TRUSTED_ROWS_MAX = 1_000;

  private static final long TRUSTED_MICROS = 10_000_000;

  /** The trees of one plan that no statement is using. It must not refer to the plan. */
  private static final class Pool {
    private final SQLConf conf;
    private final Queue<OperatorTree> idle = new ArrayBlockingQueue<>(IDLE_TREES_PER_PLAN_MAX);

    /** The rows that the last complete execution read, and when it began. */
    private volatile long rowsRead = Long.MAX_VALUE;

    private volatile long observedMicros;

    Pool(SQLConf conf) {
      this.conf = conf;
    }
  }

  private final Cache<QueryPlan, Pool> pools;
  private final StoredSizes sizes;

  private final Counter rowsRead;
  private final Counter roundTrips;

  public LocalExecutor(EngineContext engine) {
    this.pools =
        Caffeine.newBuilder()
            .weakKeys()
            .maximumSize(engine.settings().get(SqlSettings.COMPILED_PLANS_MAX))
            .executor(Runnable::run)
            .build();
    this.sizes =
        new StoredSizes(stale -> ConnectedReader.at(engine.location()).withStaleReads(stale));

    this.rowsRead =
        Counter.builder("arrowraft_sql_local_rows_read_total")
            .description("Rows that queries in the SQL server have fetched from the stores.")
            .register(engine.meters());
    this.roundTrips =
        Counter.builder("arrowraft_sql_local_round_trips_total")
            .description("Times that a query in the SQL server has waited for reads or locks.")
            .register(engine.meters());
  }

  /** Starts a query. A locking read holds all its locks when this returns. */
  public RowStream execute(QueryPlan plan, Object[] parameters, StatementContext context) {
    Pool pool = pool(plan, context);
    return new Execution(borrow(plan, pool), pool.conf, pool, parameters, context).start();
  }

  /**
   * Prepares a query, or returns empty if this executor cannot run it. The caller must close it.
   */
  public Optional<Execution> prepare(
      QueryPlan plan, Object[] parameters, StatementContext context) {
    Pool pool = pool(plan, context);
    return pool.idle.isEmpty() && unsupported(plan, context).isPresent()
        ? Optional.empty()
        : Optional.of(new Execution(borrow(plan, pool), pool.conf, pool, parameters, context));
  }

  /**
   * Starts a plan of which some parts are read elsewhere. It is compiled for this execution only.
   */
  public RowStream execute(
      LogicalPlan plan, ExternalLeaves leaves, Object[] parameters, StatementContext context) {
    Pool pool = context.profile() == null ? null : privatePool(plan, context);
    SQLConf conf = pool == null ? settings(context) : pool.conf;
    return new Execution(borrow(plan, leaves, pool, conf), conf, pool, parameters, context).start();
  }

  /** Returns why this executor cannot run a plan, or empty if it can. */
  public Optional<String> unsupported(QueryPlan plan, StatementContext context) {
    Pool pool = pool(plan, context);
    return pool.idle.isEmpty()
        ? rejection(() -> pool.idle.offer(borrow(plan, pool)))
        : Optional.empty();
  }

  /** Same as {@link #unsupported(QueryPlan, StatementContext)}, for a plan with external leaves. */
  public Optional<String> unsupported(
      LogicalPlan plan, ExternalLeaves leaves, StatementContext context) {
    return rejection(() -> compile(plan, settings(context), leaves));
  }

  private static Optional<String> rejection(Runnable compilation) {
    try {
      compilation.run();
      return Optional.empty();
    } catch (SqlException failure) {
      if (failure.error() != SqlError.UNSUPPORTED) {
        throw failure;
      }
      return Optional.of(failure.getMessage());
    }
  }

  public StoredSizes sizes() {
    return sizes;
  }

  /** Returns the operator tree as indented lines. It locks nothing. */
  public List<String> explain(QueryPlan plan, Object[] parameters, StatementContext context) {
    Pool pool = pool(plan, context);
    OperatorTree tree = borrow(plan, pool);
    List<String> lines = explain(tree, pool.conf, parameters, context);
    pool.idle.offer(tree);
    return lines;
  }

  /** Same as {@link #explain(QueryPlan, Object[], StatementContext)}, with external leaves. */
  public List<String> explain(
      LogicalPlan plan, ExternalLeaves leaves, Object[] parameters, StatementContext context) {
    SQLConf conf = settings(context);
    Pool pool = context.profile() == null ? null : privatePool(plan, context);
    return explain(borrow(plan, leaves, pool, conf), conf, parameters, context);
  }

  private static List<String> explain(
      OperatorTree tree, SQLConf conf, Object[] parameters, StatementContext context) {
    tree.run().begin(parameters, context, false);
    try {
      return SQLConf.withExistingConf(conf, tree::explain);
    } finally {
      tree.run().end();
    }
  }

  private Pool pool(QueryPlan plan, StatementContext context) {
    return context.profile() == null
        ? pools.get(plan, absent -> new Pool(settings(context)))
        : privatePool(plan, context);
  }

  /** A measured statement keeps its trees, and describes them after it has run. */
  private static Pool privatePool(Object plan, StatementContext context) {
    return (Pool)
        context.profile().trees().computeIfAbsent(plan, absent -> new Pool(settings(context)));
  }

  /** The time zone is part of the key of a cached plan, so all its executions have the same. */
  private static SQLConf settings(StatementContext context) {
    return CatalystSetup.settings(context.session().timeZone());
  }

  private OperatorTree borrow(QueryPlan plan, Pool pool) {
    return borrow(plan.optimized(), null, pool, pool.conf);
  }

  private OperatorTree borrow(LogicalPlan plan, ExternalLeaves leaves, Pool pool, SQLConf conf) {
    OperatorTree tree = pool == null ? null : pool.idle.poll();
    return tree != null ? tree : compile(plan, conf, leaves);
  }

  private OperatorTree compile(LogicalPlan optimized, SQLConf conf, ExternalLeaves leaves) {
    return SQLConf.withExistingConf(
        conf, () -> new OperatorCompiler(optimized, leaves, sizes).compile());
  }

  /** One execution. It returns its tree to the pool when it completes or is closed. */
  public final class Execution implements RowStream {
    private final SQLConf conf;
    private final Pool pool;
    private OperatorTree tree;
    private scala.Function0<LocalRow> step;

    /**
     * @param pool null if the tree is not reused
     */
    private Execution(
        OperatorTree tree, SQLConf conf, Pool pool, Object[] parameters, StatementContext context) {
      this.tree = tree;
      this.conf = conf;
      this.pool = pool;
      tree.begin(parameters, context);
    }

    /**
     * Estimates how many rows a prepared query will read. This needs no request for complete keys,
     * short ranges of an integer key, scans that stop at a limit, and plans that read few rows in
     * the last ten seconds. For other scans, the stores count up to a few thousand keys.
     */
    public long estimateRowsRead() {
      long recent = pool.rowsRead;
      boolean trusted =
          recent <= TRUSTED_ROWS_MAX
              && tree.run().context().startMicros() - pool.observedMicros < TRUSTED_MICROS;
      tree.run().assumeRangeRows(trusted ? recent : -1);
      try {
        return SQLConf.withExistingConf(conf, () -> (long) tree.estimateRowsRead());
      } catch (RuntimeException | Error failure) {
        close();
        throw failure;
      }
    }

    /** Starts the query. A locking read holds all its locks when this returns. */
    public RowStream start() {
      try {
        LocalCursor rows = SQLConf.withExistingConf(conf, tree::open);
        step = rows::next;
        return this;
      } catch (RuntimeException | Error failure) {
        close();
        throw failure;
      }
    }

    @Override
    public InternalRow next() {
      if (tree == null) {
        return null;
      }
      LocalRow row = SQLConf.withExistingConf(conf, step);
      if (row == null) {
        if (pool != null) {
          pool.rowsRead = tree.run().rowsRead();
          pool.observedMicros = tree.run().context().startMicros();
        }
        close();
      }
      return row;
    }

    @Override
    public void close() {
      OperatorTree used = tree;
      tree = null;
      step = null;
      if (used != null) {
        rowsRead.increment((double) used.run().rowsRead());
        roundTrips.increment(used.run().roundTrips());
        used.run().context().trace().onRowsRead(used.run().rowsRead());
        used.run().end();
        if (pool != null) {
          pool.idle.offer(used);
        }
      }
    }
  }
}
