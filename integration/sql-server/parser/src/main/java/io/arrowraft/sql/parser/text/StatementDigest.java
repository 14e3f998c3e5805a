package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.parser.text.Token.Kind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the statements that differ only in their values. For example, {@code WHERE id IN (1,
 * 2) AND n = -3} is normalized to {@code WHERE id IN (...) AND n = ?}. Immutable.
 *
 * <p>The key of a {@link LiftedStatement} cannot serve, because it keeps the literals that a plan
 * depends on. The hash is computed from the same tokens, without building the text.
 */
public final class StatementDigest {
  private static final int TEXT_LENGTH_MAX = 1024;
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /** In these statements, {@code password} is the name of a column. */
  private static final Set<String> DML =
      Set.of("SELECT", "INSERT", "REPLACE", "UPDATE", "DELETE", "WITH");

  /** Stands for all invalid statements, in which a misplaced quote can turn values into words. */
  public static final StatementDigest INVALID = of("(syntax error)");

  private final List<Token> tokens;
  private final long hash;

  StatementDigest(List<Token> tokens) {
    this.tokens = tokens;
    this.hash = normalize(null);
  }

  /** Returns the digest of a description that contains no values. */
  public static StatementDigest of(String description) {
    return new StatementDigest(List.of(Token.of(Kind.SYMBOL, description)));
  }

  /** Returns a hash of the normalized tokens that ignores the case of words. It is never 0. */
  public long hash() {
    return hash;
  }

  /** Returns the beginning of the normalized text, which has no comments, literals or passwords. */
  public String text() {
    StringBuilder text = new StringBuilder();
    normalize(text);
    return text.length() > TEXT_LENGTH_MAX
        ? text.substring(0, TEXT_LENGTH_MAX) + " ..."
        : text.toString();
  }

  /** Returns the hash if the argument is null, and otherwise appends the start of the text. */
  private long normalize(@Nullable StringBuilder text) {
    long sum = FNV_BASIS;
    for (int i = 0, end;
        i < tokens.size() && (text == null || text.length() <= TEXT_LENGTH_MAX);
        i = end) {
      Token token = tokens.get(i);
      String replacement = null;
      if (i > 0 && precedesSecret(tokens.get(i - 1))) {
        replacement = "...";
        end = tokens.size();
      } else if ((end = endOfLists(i)) > i) {
        replacement = "(...)";
      } else if ((end = endOfLiteral(i)) > i) {
        replacement = "?";
      } else {
        end = i + 1;
      }
      String hashed =
          replacement != null
              ? replacement
              : token.keyword().isEmpty() ? token.text() : token.keyword();
      for (int c = 0; c < hashed.length(); c++) {
        sum = (sum ^ hashed.charAt(c)) * FNV_PRIME;
      }
      sum = (sum ^ ' ') * FNV_PRIME;
      if (text != null) {
        text.append(i > 0 && token.start() != tokens.get(i - 1).end() ? " " : "")
            .append(replacement != null ? replacement : token.sql());
      }
    }
    return sum | 1;
  }

  /**
   * A password can be a word, or a string that the session's modes make a name. In Spark's syntax,
   * the value of a property has no quotes, as in {@code SET fs.s3a.secret.key=abc}.
   */
  private boolean precedesSecret(Token token) {
    if (token.is("=")) {
      return at(0).is("SET") && at(2).is(".");
    }
    return (token.is("IDENTIFIED") || token.keyword().endsWith("PASSWORD"))
        && !DML.contains(at(0).keyword());
  }

  /** Returns the position after a literal with its sign, or else the same position. */
  private int endOfLiteral(int start) {
    Token previous = at(start - 1);
    boolean signed = at(start).is("-") && previous.kind() == Kind.SYMBOL && !previous.is(")");
    return switch (at(signed ? start + 1 : start).kind()) {
      case STRING, BINARY, NUMBER, PLACEHOLDER -> signed ? start + 2 : start + 1;
      default -> start;
    };
  }

  /** Returns the position after lists of literals, as in {@code (1, 2), (3, NULL)}, or the same. */
  private int endOfLists(int start) {
    int end = start;
    for (int open = start; at(open).is("("); open = end + 1) {
      int position = open;
      do {
        int element = position + 1;
        position = isConstantWord(at(element)) ? element + 1 : endOfLiteral(element);
        if (position == element) {
          return end;
        }
      } while (at(position).is(","));
      if (!at(position).is(")")) {
        return end;
      }
      end = position + 1;
      if (!at(end).is(",")) {
        break;
      }
    }
    return end;
  }

  private static boolean isConstantWord(Token token) {
    return token.is("NULL") || token.is("TRUE") || token.is("FALSE") || token.is("DEFAULT");
  }

  private Token at(int position) {
    return SqlText.at(tokens, position);
  }
}
