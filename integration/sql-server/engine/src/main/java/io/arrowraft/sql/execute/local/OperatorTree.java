package io.arrowraft.sql.execute.local;

import io.arrowraft.coprocessor.engine.QueryProfile;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.List;

/**
 * A compiled plan, which one statement at a time can execute.
 *
 * @param subqueries the roots of the scalar subqueries
 * @param locks null if the query locks no rows
 */
record OperatorTree(
    QueryRun run, LocalOperator root, List<LocalOperator> subqueries, RowLocks locks) {
  void begin(Object[] parameters, StatementContext context) {
    run.begin(parameters, context, locks != null);
  }

  LocalCursor open() {
    if (locks == null) {
      return root.open();
    }
    QueryProfile profile = run.profile();
    return profile == null
        ? locks.read(root)
        : profile.time(profile.of(locks), () -> locks.read(root));
  }

  double estimateRowsRead() {
    double rows = root.estimateRowsRead();
    for (LocalOperator subquery : subqueries) {
      rows += subquery.estimateRowsRead();
    }
    return rows;
  }

  List<String> explain() {
    List<String> lines = new ArrayList<>(lines(root));
    for (LocalOperator subquery : subqueries) {
      lines.addAll(below("Subquery", lines(subquery)));
    }
    if (locks != null
        && run.profile() != null
        && run.profile().of(locks).get(QueryRun.ROUND_TRIPS) > 0) {
      return below(run.profile().of(locks).annotate("Lock rows"), lines);
    }
    return lines;
  }

  /** Describes the inputs first, because their access paths decide whether a sort is needed. */
  private List<String> lines(LocalOperator operator) {
    List<String> inputs = new ArrayList<>();
    operator.inputs().forEach(input -> inputs.addAll(lines(input)));
    String heading = operator.describe();
    // A heading of several lines is a plan of its own, which is already annotated.
    boolean measured = run.profile() != null && heading != null && !heading.contains("\n");
    return below(measured ? run.profile().of(operator).annotate(heading) : heading, inputs);
  }

  private static List<String> below(String heading, List<String> lines) {
    if (heading == null) {
      return lines;
    }
    List<String> all = new ArrayList<>(heading.lines().toList());
    lines.forEach(line -> all.add("  " + line));
    return all;
  }
}
