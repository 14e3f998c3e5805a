package io.arrowraft.sql.limit;

import io.arrowraft.sql.error.SqlError;
import org.antlr.v4.runtime.ParserRuleContext;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.parser.AbstractSqlParser;
import org.apache.spark.sql.catalyst.parser.AstBuilder;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.InlineTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PredicateContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PredicatedContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;

/** Catalyst's parser, without the ways in which it would match a pattern while it parses. */
public final class LimitedParser extends AbstractSqlParser {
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

    @Override
    public LogicalPlan visitInlineTable(InlineTableContext node) {
      SQLConf settings = SQLConf.get().clone();
      settings.setConfString("spark.sql.parser.eagerEvalOfUnresolvedInlineTable", "false");
      return SQLConf.withExistingConf(settings, () -> super.visitInlineTable(node));
    }
  }
}
