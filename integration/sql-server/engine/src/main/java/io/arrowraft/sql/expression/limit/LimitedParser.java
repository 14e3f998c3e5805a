package io.arrowraft.sql.expression.limit;

import io.arrowraft.sql.error.SqlError;
import java.util.List;
import java.util.function.Function;
import org.antlr.v4.runtime.ParserRuleContext;
import org.apache.spark.sql.catalyst.expressions.BaseGroupingSets;
import org.apache.spark.sql.catalyst.expressions.Cube;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Rollup;
import org.apache.spark.sql.catalyst.parser.AbstractSqlParser;
import org.apache.spark.sql.catalyst.parser.AstBuilder;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.GroupingAnalyticsContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.InlineTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PredicateContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PredicatedContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SingleStatementContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;
import scala.Option;

/** Catalyst's parser, without the ways in which it would match a pattern while it parses. */
public final class LimitedParser extends AbstractSqlParser {
  /** The same limit as PostgreSQL's. */
  private static final int GROUPING_SETS_MAX = 4096;

  private final AstBuilder builder;

  public LimitedParser() {
    this(new Builder());
  }

  public LimitedParser(Builder builder) {
    this.builder = builder;
  }

  @Override
  public AstBuilder astBuilder() {
    return builder;
  }

  /**
   * Parses one statement, and converts its parse tree. The conversion must have no side effects,
   * because it can be retried.
   */
  public <T> T parseStatement(String sql, Function<SingleStatementContext, T> conversion) {
    return parse(
        sql,
        parser -> {
          SingleStatementContext tree = parser.singleStatement();
          return withErrorHandling(tree, Option.apply(sql), () -> conversion.apply(tree));
        });
  }

  /** Fails if the items of a {@code GROUP BY} expand to too many grouping sets. */
  public static void checkGroupingSets(List<Expression> items) {
    double sets = 1;
    for (Expression item : items) {
      if (item instanceof BaseGroupingSets grouping) {
        int size = grouping.groupingSets().size();
        sets *= item instanceof Cube ? Math.pow(2, size) : item instanceof Rollup ? size + 1 : size;
      }
    }
    if (sets > GROUPING_SETS_MAX) {
      throw SqlError.UNSUPPORTED.exception(
          "GROUP BY has more than %d grouping sets. List only the needed ones in GROUPING SETS.",
          GROUPING_SETS_MAX);
    }
  }

  /** Builds plans from parse trees. */
  public static class Builder extends AstBuilder {
    /** Catalyst evaluates the constant patterns of {@code LIKE ANY} and {@code LIKE ALL}. */
    @Override
    public Expression visitPredicated(PredicatedContext node) {
      Expression parsed = super.visitPredicated(node);
      if (node.predicate() != null && parsed.exists(ConstantCall::isPatternOperator)) {
        for (ParserRuleContext outer = node; outer != null; outer = outer.getParent()) {
          if (outer instanceof PredicateContext list && list.quantifier != null) {
            throw SqlError.UNSUPPORTED.exception(
                "A pattern of LIKE ANY or LIKE ALL cannot contain LIKE or RLIKE. Use OR or AND.");
          }
        }
      }
      return parsed;
    }

    /** Catalyst expands a cube within {@code GROUPING SETS} while it parses. */
    @Override
    public BaseGroupingSets visitGroupingAnalytics(GroupingAnalyticsContext node) {
      BaseGroupingSets parsed = super.visitGroupingAnalytics(node);
      checkGroupingSets(List.of((Expression) parsed));
      return parsed;
    }

    @Override
    public LogicalPlan visitInlineTable(InlineTableContext node) {
      SQLConf settings = SQLConf.get().clone();
      settings.setConfString("spark.sql.parser.eagerEvalOfUnresolvedInlineTable", "false");
      return SQLConf.withExistingConf(settings, () -> super.visitInlineTable(node));
    }
  }
}
