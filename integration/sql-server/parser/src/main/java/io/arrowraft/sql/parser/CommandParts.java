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

/** Parses the parts that several commands share. */
final class CommandParts {

  private CommandParts() {}

  static QualifiedName tableName(TokenCursor in) {
    return new QualifiedName(in.qualifiedName());
  }

  /** Parses an expression that extends to the next comma, or to the end of the statement. */
  static EmbeddedExpression expression(TokenCursor in) {
    int start = in.position();
    Optional<Expr> tree =
        in.text().dialect() == Dialect.MYSQL
            ? Optional.of(new QueryParser(in).values().expression())
            : sparkExpression(in);
    return new EmbeddedExpression(
        tree, in.textBetween(start, in.position()), firstPlaceholder(in, start));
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
