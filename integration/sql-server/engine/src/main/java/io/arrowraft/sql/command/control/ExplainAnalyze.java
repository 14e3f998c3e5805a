package io.arrowraft.sql.command.control;

import io.arrowraft.coprocessor.engine.QueryProfile;
import io.arrowraft.coprocessor.engine.QueryProfile.Actuals;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.RunningStatement;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code EXPLAIN ANALYZE}. It runs its statement as usual, with retries and the commit, and
 * discards the rows. The result is available only afterwards, so that it includes the commit.
 */
public final class ExplainAnalyze implements SqlCommand {
  private final SqlText statement;
  private final List<SqlValue> arguments;
  private final ClientSession session;
  private final PlannedStatements planned;
  private final long startNanos = System.nanoTime();
  private final List<String> lines = new ArrayList<>();
  private Actuals total;
  private int attempts;
  private long executedNanos;

  public ExplainAnalyze(
      SqlText statement,
      List<SqlValue> arguments,
      ClientSession session,
      PlannedStatements planned) {
    this.statement = statement;
    this.arguments = arguments;
    this.session = session;
    this.planned = planned;
  }

  /** Returns the statement that is analyzed. */
  public SqlText statement() {
    return statement;
  }

  @Override
  public StatementResult execute(StatementContext context) {
    attempts++;
    lines.clear();
    RunningStatement running = session.running();
    QueryProfile profile = running.startProfile().operators();
    Actuals locks = new Actuals();
    countLocks(locks, running.startedTransaction(), -1);
    long planningStart = System.nanoTime();
    BoundStatement bound = planned.planner().plan(statement, arguments, context);
    total = new Actuals().add("planning_time", System.nanoTime() - planningStart);

    Actuals root = new Actuals();
    StatementResult result = profile.time(root, () -> planned.execute(bound, context));
    UpdateResult update = result instanceof UpdateResult own ? own : UpdateResult.NONE;
    total.add(
        QueryProfile.ROWS,
        result instanceof QueryResult query ? count(query, context) : update.affectedRows());

    lines.addAll(planned.explain(bound, context));
    if (statement.isWrite()) {
      lines.set(0, root.add(QueryProfile.ROWS, update.affectedRows()).annotate(lines.get(0)));
    }
    if (statement.needsTransaction()) {
      countLocks(locks, running.startedTransaction(), 1);
      lines.add(locks.annotate("Locks"));
    }
    executedNanos = System.nanoTime();
    return update;
  }

  private static long count(QueryResult query, StatementContext context) {
    long count = 0;
    try (RowStream rows = query.rows()) {
      for (; rows.next() != null; count++) {
        context.checkCancelled();
      }
    }
    return count;
  }

  private static void countLocks(Actuals locks, PessimisticTransaction transaction, int sign) {
    locks
        .add("keys", transaction == null ? 0 : (long) sign * transaction.lockedKeys())
        .add(
            QueryRun.ROUND_TRIPS, transaction == null ? 0 : (long) sign * transaction.lockRounds());
  }

  /** Returns the plan. Call it as soon as the statement has succeeded. */
  public QueryResult result() {
    long now = System.nanoTime();
    if (statement.needsTransaction() && !session.transaction().isOpen()) {
      lines.add(new Actuals().add(QueryProfile.TIME, now - executedNanos).annotate("Commit"));
    }
    if (attempts > 1) {
      total.add("retries", attempts - 1);
    }
    lines.add(total.add(QueryProfile.TIME, now - startNanos).annotate("Total"));
    return ExplainCommand.planTable(lines);
  }
}
