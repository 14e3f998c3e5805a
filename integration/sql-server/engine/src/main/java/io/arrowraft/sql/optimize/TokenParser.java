package io.arrowraft.sql.optimize;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.limit.LimitedParser;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.parser.AbstractSqlParser;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.parser.ParserUtils;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedQueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedRelationContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.NamedParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PosParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableAliasContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableNameContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/**
 * Parses tokens with Spark's parser. A parameter is written as {@code ?} and identified by its
 * offset, so the text of a client cannot refer to one.
 */
final class TokenParser {

  /** Spark's parser would take an incomplete clause for an alias, as in "DELETE FROM t WHERE". */
  private static final Set<String> CLAUSES = Set.of("WHERE", "GROUP", "HAVING", "ORDER", "LIMIT");

  private final SqlText text;
  private final List<Token> tokens;
  private final Parameters parameters;
  private final StringBuilder sql = new StringBuilder();

  /** The start of each token in {@link #sql}, in code points as the parser counts them. */
  private final int[] offsets;

  TokenParser(SqlText text, List<Token> tokens, Parameters parameters) {
    this.text = text;
    this.tokens = tokens;
    this.parameters = parameters;
    this.offsets = new int[tokens.size()];
    int offset = 0;
    for (int i = 0; i < tokens.size(); i++) {
      String written = tokens.get(i).sql();
      offsets[i] = offset;
      offset += written.codePointCount(0, written.length()) + 1;
      sql.append(written).append(' ');
    }
  }

  LogicalPlan query() {
    return parse(parser -> parser.parseQuery(sql.toString()));
  }

  Expression expression() {
    return parse(parser -> parser.parseExpression(sql.toString()));
  }

  private <T> T parse(Function<AbstractSqlParser, T> rule) {
    try {
      return rule.apply(new LimitedParser(new Builder()));
    } catch (Exception failure) {
      // Scala throws this checked exception without declaring it.
      if (failure instanceof ParseException invalid) {
        throw syntaxError(invalid);
      }
      throw failure;
    }
  }

  /** Reports an error at the position in the client's text, which the parser has not seen. */
  private SqlException syntaxError(ParseException failure) {
    int offset = sql.length();
    if (failure.start().line().isDefined() && failure.start().startPosition().isDefined()) {
      int lineStart = 0;
      for (int line = 1; line < (int) failure.start().line().get(); line++) {
        lineStart = sql.indexOf("\n", lineStart) + 1;
      }
      offset = sql.codePointCount(0, lineStart) + (int) failure.start().startPosition().get();
    }
    int position = offset >= sql.codePointCount(0, sql.length()) ? tokens.size() : tokenAt(offset);
    while (position < tokens.size() && tokens.get(position).start() < 0) {
      position++;
    }
    String problem = "this is not valid here";
    if (!"PARSE_SYNTAX_ERROR".equals(failure.getCondition())) {
      String message = failure.message();
      problem = message.substring(message.indexOf(']') + 1).split("\\.? SQLSTATE", -1)[0].strip();
    } else if (position == tokens.size()) {
      problem = "the statement is incomplete";
    }
    return text.syntaxError(SqlText.at(tokens, position), problem);
  }

  private int tokenAt(int offset) {
    int found = Arrays.binarySearch(offsets, offset);
    return found >= 0 ? found : -found - 2;
  }

  private void rejectClauseAsAlias(TableAliasContext alias) {
    if (alias != null && alias.strictIdentifier() != null) {
      Token first = tokens.get(tokenAt(alias.getStart().getStartIndex()));
      if (CLAUSES.contains(first.keyword())) {
        throw text.syntaxError(first, "the " + first.keyword() + " clause is incomplete");
      }
    }
  }

  private final class Builder extends LimitedParser.Builder {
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
    public Expression visitPosParameterLiteral(PosParameterLiteralContext node) {
      Token token = tokens.get(tokenAt(node.getStart().getStartIndex()));
      if (token.kind() != Kind.PARAMETER) {
        throw text.syntaxError(token, "a placeholder is not allowed here");
      }
      // Without a position of its own, the parameter would get that of its operator.
      return ParserUtils.withOrigin(
          node, Option.empty(), () -> parameters.slot(Integer.parseInt(token.text())));
    }

    @Override
    public Expression visitNamedParameterLiteral(NamedParameterLiteralContext node) {
      Token token = tokens.get(tokenAt(node.getStart().getStartIndex()));
      throw text.syntaxError(token, "named parameters are not supported; use ?");
    }
  }
}
