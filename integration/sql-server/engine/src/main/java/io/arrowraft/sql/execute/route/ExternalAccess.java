package io.arrowraft.sql.execute.route;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.StatementContext;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.classic.SparkSession;

/** Parses the statements that read files or load code, for {@code spark.allow-external-access}. */
final class ExternalAccess {

  private ExternalAccess() {}

  /**
   * Parses an administrator's statement with Spark's full grammar, and makes the namespace of the
   * client's session the current one. No other text of a client reaches a Spark session.
   */
  static LogicalPlan parse(SqlText text, SparkSession session, StatementContext context) {
    context
        .session()
        .database()
        .ifPresent(
            name ->
                session.sessionState().catalogManager().setCurrentNamespace(new String[] {name}));
    try {
      return session.sessionState().sqlParser().parsePlan(text.source());
    } catch (ParseException invalid) {
      throw SqlErrors.translate(invalid);
    }
  }
}
