package io.arrowraft.sql.route;

import io.arrowraft.spark.TikvCatalog;
import io.arrowraft.spark.extensions.catalyst.Trees;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.route.spark.SparkApplication;
import io.arrowraft.sql.route.spark.SparkJob;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.StatementContext;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.internal.SQLConf;

/** Runs statements as Spark jobs. Thread-safe. */
final class SparkRoute implements AutoCloseable {
  private static final String CATALOG = "tikv";

  private final EngineContext engine;
  private final SparkApplication application;

  SparkRoute(EngineContext engine) {
    this.engine = engine;
    this.application = new SparkApplication(engine.settings());
  }

  /** Runs Spark SQL in a new session, with the cluster as its default catalog. */
  QueryResult executeText(String sql, AnalyticalRun run) {
    StatementContext context = run.context();
    SparkSession session = context.await(application.session()).newSession();
    String catalog = "spark.sql.catalog." + CATALOG;
    session.conf().set(catalog, TikvCatalog.class.getName());
    engine
        .location()
        .options()
        .forEach((key, value) -> session.conf().set(catalog + "." + key, value));
    session.conf().set(SQLConf.DEFAULT_CATALOG().key(), CATALOG);
    session
        .conf()
        .set(SQLConf.SESSION_LOCAL_TIMEZONE().key(), context.session().timeZone().getId());
    return start(
        session,
        run,
        () -> {
          context
              .session()
              .database()
              .ifPresent(
                  name ->
                      session
                          .sessionState()
                          .catalogManager()
                          .setCurrentNamespace(new String[] {name}));
          return session.sql(sql).queryExecution();
        });
  }

  private static QueryResult start(
      SparkSession session, AnalyticalRun run, Supplier<QueryExecution> query) {
    PartitionRows rows = new PartitionRows(new SparkJob(session, run.context()), run);
    try {
      List<ResultColumn> columns =
          Trees.list(run.compute(() -> rows.job.start(query)).analyzed().output()).stream()
              .map(
                  column ->
                      new ResultColumn(
                          column.name(), column.dataType(), column.nullable(), Optional.empty()))
              .toList();
      run.pause();
      return new QueryResult(columns, rows);
    } catch (RuntimeException | Error failure) {
      rows.close();
      throw failure;
    }
  }

  @Override
  public void close() {
    application.close();
  }

  private static final class PartitionRows implements RowStream {
    private final SparkJob job;
    private final AnalyticalRun run;
    private Iterator<InternalRow> partition = Collections.emptyIterator();
    private boolean closed;

    PartitionRows(SparkJob job, AnalyticalRun run) {
      this.job = job;
      this.run = run;
    }

    @Override
    public InternalRow next() {
      while (partition != null && !partition.hasNext()) {
        partition = run.compute(job::nextPartition);
      }
      run.pause();
      return partition == null ? null : partition.next();
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        run.pause();
        job.close();
      }
    }
  }
}
