package io.arrowraft.sql.plan;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.limit.LimitedParser;
import io.arrowraft.sql.text.Dialect;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import io.arrowraft.sql.text.Token.Kind;
import io.arrowraft.sql.text.TokenCursor;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.antlr.v4.runtime.ParserRuleContext;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.parser.AbstractSqlParser;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.parser.ParserUtils;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedQueryContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.AliasedRelationContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.FunctionCallContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.NamedExpressionContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.NamedParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.PosParameterLiteralContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.SelectClauseContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableAliasContext;
import org.apache.spark.sql.catalyst.parser.SqlBaseParser.TableNameContext;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import scala.Option;

/**
 * Parses tokens with Spark's parser. A parameter is written as {@code ?} and identified by its
 * offset, so the text of a client cannot refer to one.
 */
final class TokenParser {
  /** Functions that may return several columns, and therefore cannot have one label. */
  private static final Set<String> GENERATORS =
      Set.of(
          "explode",
          "explode_outer",
          "posexplode",
          "posexplode_outer",
          "inline",
          "inline_outer",
          "stack",
          "json_tuple");

  private static final Set<String> AFTER_SELECT_ITEM = Set.of(",", ")", "FROM", "FOR", "LOCK");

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

  /** Returns MySQL's label for a select item: its text, or the value of a string. */
  private Optional<String> label(ParserRuleContext item) {
    int first = tokenAt(item.getStart().getStartIndex());
    int last = tokenAt(item.getStop().getStartIndex());
    if (first == last && tokens.get(first).kind() == Kind.STRING) {
      return Optional.of(tokens.get(first).text());
    }
    // Rewrites replace tokens at both ends of an item, so its neighbors determine its extent.
    int before = first - 1;
    while (before >= 0 && tokens.get(before).start() < 0) {
      before--;
    }
    if (before < 0) {
      return Optional.empty();
    }
    TokenCursor written = text.cursor();
    written.seek(indexOf(tokens.get(before).start()) + 1);
    while (written.at("ALL") || SyntaxRewrites.isSelectModifier(written.peek())) {
      written.next();
    }
    Token start = written.peek();
    int end = tokens.subList(first, last + 1).stream().mapToInt(Token::end).max().orElseThrow();
    int next = SqlText.at(tokens, last + 1).start();
    while (!written.atEnd() && (written.peek().start() < end || !endsItem(written.peek(), next))) {
      int position = written.position();
      written.seek(1 + (written.at("(") ? SqlText.closing(text.tokens(), position) : position));
    }
    end = written.peek(-1).end();
    return start.start() >= 0 && start.start() < end
        ? Optional.of(text.source().substring(start.start(), end))
        : Optional.empty();
  }

  private static boolean endsItem(Token token, int next) {
    return token.start() == next || AFTER_SELECT_ITEM.contains(token.keyword());
  }

  private int indexOf(int start) {
    Token probe = new Token(Kind.END, "", "", start, start);
    int found = Collections.binarySearch(text.tokens(), probe, Comparator.comparing(Token::start));
    return found >= 0 ? found : Math.max(0, -found - 2);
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

    @Override
    public Expression visitFunctionCall(FunctionCallContext node) {
      Expression parsed = super.visitFunctionCall(node);
      if (parsed instanceof UnresolvedFunction call
          && call.nameParts().size() == 1
          && text.dialect() == Dialect.MYSQL) {
        SessionValue value = SessionValue.ofFunction(call.nameParts().head(), text.dialect());
        if (value == SessionValue.LAST_INSERT_ID && !call.arguments().isEmpty()) {
          throw SqlError.UNSUPPORTED.exception(
              "LAST_INSERT_ID with an argument is not supported. Select the value in the same transaction instead.");
        }
        return value == null || !call.arguments().isEmpty()
            ? parsed
            : ParserUtils.withOrigin(node, Option.empty(), () -> parameters.of(value));
      }
      return parsed;
    }

    @Override
    public Expression visitNamedExpression(NamedExpressionContext node) {
      Expression parsed = super.visitNamedExpression(node);
      if (text.dialect() != Dialect.MYSQL
          || parsed instanceof NamedExpression
          || node.getParent() == null
          || !(node.getParent().getParent() instanceof SelectClauseContext)
          || (parsed instanceof UnresolvedFunction call
              && GENERATORS.contains(call.nameParts().last().toLowerCase(Locale.ROOT)))) {
        return parsed;
      }
      return label(node).<Expression>map(label -> PlanTrees.alias(parsed, label)).orElse(parsed);
    }
  }
}
