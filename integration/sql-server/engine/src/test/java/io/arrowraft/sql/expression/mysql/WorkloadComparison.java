package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.expression.mysql.GeneratedWorkload.Step;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs generated workloads on our engine and on MySQL, and classifies each statement. */
final class WorkloadComparison {
  private static final int UNSUPPORTED = 1235;

  /**
   * MySQL can lose a column while it transforms a subquery, or fail in its own temporary table. In
   * a recursive query, it applies the strict mode of writes.
   */
  private static final Set<Integer> MYSQL_FAILURES =
      Set.of(UNSUPPORTED, 1054, 1055, 1022, 1292, 1365);

  private static final Set<Integer> OVERFLOW = Set.of(1690);

  /** In strict mode, a write also fails for an invalid number and a division by zero. */
  private static final Set<Integer> INVALID_OPERAND = Set.of(1690, 1292, 1365);

  private static final String OPTIMIZATIONS_OFF =
      "SET optimizer_switch = 'semijoin=off,materialization=off,derived_merge=off,"
          + "derived_condition_pushdown=off,index_merge=off,index_condition_pushdown=off,"
          + "skip_scan=off,block_nested_loop=off,hash_set_operations=off'";

  enum Verdict {
    SAME_ROWS,
    BOTH_EMPTY,
    SAME_ERROR,
    /** MySQL returns our result once its optimizations are disabled. */
    MYSQL_INCONSISTENT,
    /** One server has met an invalid operand. SQL does not define the order of evaluation. */
    EVALUATION_ORDER,
    UNSUPPORTED,
    /** MySQL rejects a valid statement. */
    MYSQL_FAILED,
    DIFFERENT
  }

  private final Function<String, ComparedOutcome> ours;
  private final Connection mysql;
  private final Consumer<String> log;
  private final Map<Verdict, Integer> counts = new TreeMap<>();

  WorkloadComparison(Function<String, ComparedOutcome> ours, Connection mysql, Consumer<String> log)
      throws SQLException {
    this.ours = ours;
    this.mysql = mysql;
    this.log = log;
    // A write is repeated from a savepoint. BEGIN commits the statements before it.
    mysql.setAutoCommit(false);
    onMySql("SET group_concat_max_len = 1000000");
    configure("SET max_execution_time = 120000");
  }

  Map<Verdict, Integer> counts() {
    return counts;
  }

  /** Runs one workload, until its end or until the tables of the two servers differ. */
  void run(long seed) throws IOException, SQLException {
    List<String> history = new ArrayList<>();
    int queries = 0;
    for (Step step : GeneratedWorkload.of(seed)) {
      boolean pushed = step.isQuery() && ++queries % 4 == 0;
      String route = "SET arrowraft_route = '" + (pushed ? "coprocessor" : "auto") + "'";
      configure(route);
      Savepoint before = step.check() == null ? null : mysql.setSavepoint();
      List<ComparedOutcome> actual = outcomes(ours, step.sql(), step);
      List<ComparedOutcome> expected = outcomes(this::onMySql, step.sql(), step);
      Verdict verdict = verdict(step, actual, expected, before);
      counts.merge(verdict, 1, Integer::sum);
      if (verdict.compareTo(Verdict.MYSQL_INCONSISTENT) >= 0) {
        log.accept(
            "-- %s with seed %d%n%s%s;%n-- ours:  %s%n-- MySQL: %s"
                .formatted(
                    verdict,
                    seed,
                    verdict == Verdict.DIFFERENT ? String.join("", history) + route + ";\n" : "",
                    step.sql(),
                    actual,
                    expected));
      }
      if (!step.isQuery()) {
        history.add(step.sql() + ";\n");
        if (verdict.compareTo(Verdict.MYSQL_INCONSISTENT) > 0) {
          return;
        }
      }
    }
  }

  private Verdict verdict(
      Step step, List<ComparedOutcome> actual, List<ComparedOutcome> expected, Savepoint before)
      throws SQLException {
    ComparedOutcome our = actual.get(0);
    ComparedOutcome their = expected.get(0);
    if (our.error() == 1105) {
      return Verdict.DIFFERENT;
    } else if (agree(step, actual, expected)) {
      return our.failed()
          ? Verdict.SAME_ERROR
          : our.rows().isEmpty() ? Verdict.BOTH_EMPTY : Verdict.SAME_ROWS;
    } else if (our.error() == UNSUPPORTED) {
      return Verdict.UNSUPPORTED;
    } else if (!our.failed()
        && MYSQL_FAILURES.contains(their.error())
        && (step.isQuery() || !INVALID_OPERAND.contains(their.error()))) {
      return Verdict.MYSQL_FAILED;
    } else if (our.error() != their.error()
        && Stream.of(our.error(), their.error())
            .anyMatch((step.isQuery() ? OVERFLOW : INVALID_OPERAND)::contains)) {
      return Verdict.EVALUATION_ORDER;
    }
    return (step.isQuery() || before != null) && agreesWithoutOptimizations(step, actual, before)
        ? Verdict.MYSQL_INCONSISTENT
        : Verdict.DIFFERENT;
  }

  /** MySQL derives no key ranges, constants or join types from a condition within a function. */
  private boolean agreesWithoutOptimizations(
      Step step, List<ComparedOutcome> actual, Savepoint before) throws SQLException {
    String opaque = step.sql().replaceAll(" (WHERE|ON|HAVING) \\(", " $1 coalesce(");
    onMySql(OPTIMIZATIONS_OFF);
    try {
      for (String sql : List.of(step.sql(), opaque)) {
        if (before != null) {
          mysql.rollback(before);
        }
        if (agree(step, actual, outcomes(this::onMySql, sql, step))) {
          return true;
        }
      }
      return false;
    } finally {
      onMySql("SET optimizer_switch = DEFAULT");
    }
  }

  private static List<ComparedOutcome> outcomes(
      Function<String, ComparedOutcome> server, String sql, Step step) {
    return Stream.concat(Stream.of(sql), Stream.ofNullable(step.check())).map(server).toList();
  }

  private static boolean agree(
      Step step, List<ComparedOutcome> ours, List<ComparedOutcome> theirs) {
    boolean ordered = step.sql().matches(".* ORDER BY \\d[^()]*");
    return ours.get(0).agreesWith(theirs.get(0), ordered)
        && (step.check() == null || ours.get(1).agreesWith(theirs.get(1), false));
  }

  private void configure(String setting) {
    assertThat(ours.apply(setting).failed()).as(setting).isFalse();
  }

  private ComparedOutcome onMySql(String sql) {
    return ComparedOutcome.of(mysql, sql);
  }
}
