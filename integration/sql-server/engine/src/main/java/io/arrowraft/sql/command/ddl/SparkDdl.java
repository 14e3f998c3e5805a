package io.arrowraft.sql.command.ddl;

import io.arrowraft.sql.bind.analysis.SparkParser;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.parser.text.SparkText;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.ddl.DdlStatement;
import java.util.Optional;
import org.apache.spark.sql.catalyst.parser.AstBuilder;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.QueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SingleStatementContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Parses the DDL of Spark's dialect, with Spark's parser. A statement that means the same in both
 * dialects becomes a node of the common syntax tree. A table's definition has Spark's types and
 * expressions, so it remains a Catalyst plan.
 */
final class SparkDdl {

  private SparkDdl() {}

  /** Parses a statement of the family DDL. */
  static SchemaStatement parse(SqlText text) {
    if (text.placeholders() > 0) {
      throw SqlError.UNSUPPORTED.exception(
          "A DDL statement cannot have placeholders. Use literals.");
    }
    SparkParser.checkLength(new SparkText(text));
    LimitedParser parser = new LimitedParser();
    return parser.parseStatement(text.source(), tree -> convert(text, tree, parser.astBuilder()));
  }

  private static SchemaStatement convert(
      SqlText text, SingleStatementContext tree, AstBuilder builder) {
    Optional<DdlStatement> common = SparkDdlNodes.of(tree.statement(), builder);
    if (common.isPresent()) {
      return DdlTranslator.of(common.get());
    }
    // Catalyst has no plan for the statements that need a Spark session, such as CREATE FUNCTION.
    LogicalPlan plan = builder.visitSingleStatement(tree);
    if (plan == null) {
      throw SparkTableStatements.unsupported(text);
    }
    Optional<SqlText> query =
        Optional.ofNullable(tree.statement().getRuleContext(QueryContext.class, 0))
            .map(SparkDdlNodes::textOf);
    return SparkTableStatements.of(text, plan, query);
  }
}
