package io.arrowraft.sql.bind.analysis;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.parser.text.SparkText;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.antlr.v4.runtime.ParserRuleContext;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.parser.ParserUtils;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedQueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedRelationContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.DeleteFromTableContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.NamedParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PosParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableAliasContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableNameContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.Origin;
import scala.Option;

/** Parses a query or DML with Spark's grammar, and gives its parameters their slots. */
public final class SparkParser {
  /** Spark's parser needs about 1 KB of heap for a token, and it cannot be cancelled. */
  private static final int TOKENS_MAX = 150_000;

  private static final Set<String> CLAUSE_KEYWORDS =
      Set.of("WHERE", "GROUP", "HAVING", "QUALIFY", "ORDER", "LIMIT");

  private final SparkText text;
  private final IntFunction<Expression> parameters;

  /**
   * Creates a parser for one statement.
   *
   * @param parameters returns the expression for a slot
   */
  public SparkParser(SparkText text, IntFunction<Expression> parameters) {
    checkLength(text);
    this.text = text;
    this.parameters = parameters;
  }

  /** Fails if a statement is too long for Spark's parser. */
  public static void checkLength(SparkText text) {
    if (text.tokenCount() > TOKENS_MAX) {
      throw ParsedSize.tooComplex("it has more than " + TOKENS_MAX + " tokens");
    }
  }

  /** Returns the unresolved plan of a query. Any other statement is a syntax error. */
  public LogicalPlan query() {
    return parse(parser -> parser.parseQuery(text.sql()));
  }

  /** Returns the unresolved plan of any statement. The caller must reject unknown kinds. */
  public LogicalPlan statement() {
    return parse(parser -> parser.parsePlan(text.sql()));
  }

  private LogicalPlan parse(Function<LimitedParser, LogicalPlan> rule) {
    try {
      return rule.apply(new LimitedParser(new PlanBuilder()));
    } catch (Exception failure) {
      // Scala throws this checked exception without declaring it.
      if (failure instanceof ParseException invalid) {
        throw syntaxError(invalid);
      }
      throw failure;
    }
  }

  /** Reports an error at its position in the client's text, which Spark's parser has not seen. */
  private SqlException syntaxError(ParseException failure) {
    Origin start = failure.start();
    int offset =
        start.line().isDefined() && start.startPosition().isDefined()
            ? text.offsetOf((int) start.line().get(), (int) start.startPosition().get())
            : text.endOffset();
    if (!"PARSE_SYNTAX_ERROR".equals(failure.getCondition())) {
      return text.syntaxError(offset, withoutErrorCodes(failure.message()));
    }
    return text.syntaxError(
        offset,
        offset >= text.endOffset()
            ? "the statement is incomplete"
            : "this is not valid here in Spark's dialect");
  }

  /** Returns the text of {@code [CONDITION] Text. SQLSTATE: 42000}. */
  private static String withoutErrorCodes(String message) {
    return message.substring(message.indexOf(']') + 1).split("\\.? SQLSTATE", -1)[0].strip();
  }

  /**
   * Rejects the keyword of a clause as an alias without {@code AS}. Spark reserves no keywords, so
   * {@code DELETE FROM t WHERE} would delete all rows, and {@code FROM t WHERE (active)} would
   * rename a column instead of filtering.
   */
  private void rejectClauseAsAlias(TableAliasContext alias) {
    if (alias == null || alias.strictIdentifier() == null) {
      return;
    }
    String keyword = alias.getStart().getText().toUpperCase(Locale.ROOT);
    if (CLAUSE_KEYWORDS.contains(keyword)) {
      throw text.syntaxError(
          offsetOf(alias),
          alias.identifierList() == null
              ? "the " + keyword + " clause is incomplete"
              : "Spark reads this " + keyword + " as an alias; remove the parentheses");
    }
  }

  private static int offsetOf(ParserRuleContext node) {
    return node.getStart().getStartIndex();
  }

  private final class PlanBuilder extends LimitedParser.Builder {
    @Override
    public LogicalPlan visitTableName(TableNameContext node) {
      rejectClauseAsAlias(node.tableAlias());
      return super.visitTableName(node);
    }

    @Override
    public LogicalPlan visitAliasedQuery(AliasedQueryContext node) {
      rejectClauseAsAlias(node.tableAlias());
      return super.visitAliasedQuery(node);
    }

    @Override
    public LogicalPlan visitAliasedRelation(AliasedRelationContext node) {
      rejectClauseAsAlias(node.tableAlias());
      return super.visitAliasedRelation(node);
    }

    @Override
    public LogicalPlan visitDeleteFromTable(DeleteFromTableContext node) {
      rejectClauseAsAlias(node.tableAlias());
      return super.visitDeleteFromTable(node);
    }

    @Override
    public Expression visitPosParameterLiteral(PosParameterLiteralContext node) {
      int slot = text.slotAt(offsetOf(node));
      // Without an explicit position, the parameter would inherit its operator's position.
      return ParserUtils.withOrigin(node, Option.empty(), () -> parameters.apply(slot));
    }

    @Override
    public Expression visitNamedParameterLiteral(NamedParameterLiteralContext node) {
      throw text.syntaxError(offsetOf(node), "named parameters are not supported; use ?");
    }
  }
}
