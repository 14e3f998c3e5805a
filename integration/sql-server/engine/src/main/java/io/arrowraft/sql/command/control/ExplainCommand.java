package io.arrowraft.sql.command.control;

import io.arrowraft.sql.catalog.metadata.TextResults;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;

/** {@code EXPLAIN SELECT ...}, which plans a statement without running it. */
public record ExplainCommand(SqlText explained, List<SqlValue> arguments, PlannedStatements planned)
    implements SqlCommand {

  @Override
  public StatementResult execute(StatementContext context) {
    BoundStatement bound = planned.planner().plan(explained, arguments, context);
    return planTable(planned.explain(bound, context));
  }

  static QueryResult planTable(List<String> lines) {
    return TextResults.of(List.of("plan"), lines.stream().map(line -> List.of(line)).toList());
  }
}
