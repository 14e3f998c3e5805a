package io.arrowraft.sql.command.control;

import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.tree.command.SetStatement;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import java.util.List;

/**
 * The {@code SET} statement. It evaluates and validates all its items before it applies any, so
 * {@code SET @a = 1, autocommit = 'x'} changes nothing.
 */
public record SetCommand(
    SetStatement statement,
    List<SqlValue> arguments,
    ClientSession session,
    PlannedStatements planned)
    implements SqlCommand {

  @Override
  public StatementResult execute(StatementContext context) {
    SetItemEvaluator evaluator = new SetItemEvaluator(arguments, session, planned, context);
    List<Runnable> changes =
        statement.items().stream().map(item -> item.accept(evaluator)).toList();
    changes.forEach(Runnable::run);
    return UpdateResult.NONE;
  }
}
