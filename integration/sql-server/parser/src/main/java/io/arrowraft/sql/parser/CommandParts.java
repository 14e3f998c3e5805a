package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.command.EmbeddedExpression;
import io.arrowraft.sql.parser.tree.query.Expr;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses the parts that several commands share. */
final class CommandParts {
  /** The keywords that a literal must follow. {@code OF} is that of {@code VERSION AS OF}. */
  private static final Set<String> BEFORE_LITERAL = Set.of("LIMIT", "OFFSET", "SEPARATOR", "OF");

  private CommandParts() {}

  static QualifiedName tableName(TokenCursor in) {
    return new QualifiedName(in.qualifiedName());
  }

  /** Parses an expression that extends to the next comma, or to the end of the statement. */
  static EmbeddedExpression expression(TokenCursor in) {
    int start = in.position();
    Optional<Expr> tree =
        in.text().dialect() == Dialect.MYSQL ? mysqlExpression(in) : sparkExpression(in);
    return new EmbeddedExpression(
        tree, in.textBetween(start, in.position()), firstPlaceholder(in, start));
  }

  /**
   * Parses an expression of MySQL's grammar, or skips it if its tree depends on an argument, as in
   * {@code SET @a = (SELECT n FROM t LIMIT ?)}. The planner parses such an expression after it has
   * replaced the placeholder by its value.
   */
  private static Optional<Expr> mysqlExpression(TokenCursor in) {
    int start = in.position();
    if (hasArgumentInPlaceOfLiteral(in.until(","))) {
      return Optional.empty();
    }
    in.seek(start);
    return Optional.of(new QueryParser(in).values().expression());
  }

  /** Returns whether a placeholder or a variable occurs where the grammar requires a literal. */
  private static boolean hasArgumentInPlaceOfLiteral(List<Token> tokens) {
    for (int i = 1; i < tokens.size(); i++) {
      Token.Kind kind = tokens.get(i).kind();
      if (kind == Token.Kind.PLACEHOLDER || kind == Token.Kind.VARIABLE) {
        Token previous = tokens.get(i - 1);
        boolean isCountAfterOffset = previous.is(",") && i >= 3 && tokens.get(i - 3).is("LIMIT");
        if (isCountAfterOffset || BEFORE_LITERAL.contains(previous.keyword())) {
          return true;
        }
      }
    }
    return false;
  }

  /** Skips an expression of Spark's grammar, and returns its tree if it is a plain literal. */
  private static Optional<Expr> sparkExpression(TokenCursor in) {
    List<Token> tokens = in.until(",");
    if (tokens.isEmpty()) {
      throw in.error("expected a value");
    }
    if (tokens.size() > 1) {
      return Optional.empty();
    }
    Token only = tokens.get(0);
    return switch (only.kind()) {
      case STRING -> Optional.of(new Expr.Constant(new LiteralValue.Text(only.text())));
      case NUMBER -> LiteralValue.ofNumber(only.text()).map(Expr.Constant::new);
      default -> Optional.empty();
    };
  }

  /** Returns the index of the first placeholder that was consumed since a position, or 0. */
  private static int firstPlaceholder(TokenCursor in, int start) {
    for (int position = start; position < in.position(); position++) {
      Token token = in.peek(position - in.position());
      if (token.kind() == Token.Kind.PLACEHOLDER) {
        return Integer.parseInt(token.text());
      }
    }
    return 0;
  }

  /** Consumes the words of one of some constants: {@code READ ONLY} for {@code READ_ONLY}. */
  static <E extends Enum<E>> Optional<E> acceptConstant(TokenCursor in, E[] constants) {
    for (E constant : constants) {
      if (in.accept(constant.name().split("_"))) {
        return Optional.of(constant);
      }
    }
    return Optional.empty();
  }
}
