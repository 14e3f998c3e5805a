package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads tokens in order, for hand-written parsers. Keywords are given in upper case, and a symbol
 * may be given wherever a keyword may. A method that does not find what it requires throws a syntax
 * error that quotes the statement.
 */
public final class TokenCursor {
  private final SqlText text;
  private final List<Token> tokens;
  private int position;

  /** Creates a cursor before the first token of a statement. */
  public TokenCursor(SqlText text) {
    this.text = text;
    this.tokens = text.tokens();
  }

  /** Returns the tokens from {@code start} to {@code end} (exclusive) as a separate statement. */
  public SqlText textBetween(int start, int end) {
    return text.range(start, end);
  }

  /** Returns whether the statement must be parsed with an option. */
  public boolean has(SyntaxOption option) {
    return text.options().contains(option);
  }

  /** Returns the whole statement. */
  public SqlText text() {
    return text;
  }

  public int position() {
    return position;
  }

  /** Moves to a position, for example to backtrack. */
  public void seek(int newPosition) {
    position = newPosition;
  }

  public boolean atEnd() {
    return position >= tokens.size();
  }

  /** Returns the next token without consuming it, or {@link Token#END}. */
  public Token peek() {
    return peek(0);
  }

  public Token peek(int ahead) {
    return SqlText.at(tokens, position + ahead);
  }

  /** Returns the token after the parentheses that open some tokens ahead. */
  public Token afterParentheses(int ahead) {
    return SqlText.at(tokens, SqlText.closing(tokens, position + ahead) + 1);
  }

  /** Consumes the next token, which must exist. */
  public Token next() {
    if (atEnd()) {
      throw error("the statement is incomplete");
    }
    return tokens.get(position++);
  }

  /** Returns whether the next tokens are this sequence of keywords. */
  public boolean at(String... keywords) {
    for (int i = 0; i < keywords.length; i++) {
      if (!peek(i).is(keywords[i])) {
        return false;
      }
    }
    return true;
  }

  /** Consumes a sequence of keywords if all of them are next. */
  public boolean accept(String... keywords) {
    boolean found = at(keywords);
    position += found ? keywords.length : 0;
    return found;
  }

  /** Consumes one of several keywords and returns it, or returns "". */
  public String acceptAny(String... keywords) {
    for (String keyword : keywords) {
      if (accept(keyword)) {
        return keyword;
      }
    }
    return "";
  }

  /** Consumes a sequence of keywords. */
  public void expect(String... keywords) {
    for (String keyword : keywords) {
      if (!accept(keyword)) {
        throw error("expected " + keyword);
      }
    }
  }

  /** Consumes one of several keywords and returns it. */
  public String expectAny(String... keywords) {
    String found = acceptAny(keywords);
    if (found.isEmpty()) {
      throw error("expected one of " + String.join(", ", keywords));
    }
    return found;
  }

  public void expectEnd() {
    if (!atEnd()) {
      throw error("expected the end of the statement");
    }
  }

  /** Consumes a name, with or without backquotes. */
  public String identifier() {
    return require(peek().isName(), "a name").text();
  }

  /** Consumes a name or a string, as MySQL allows for aliases, users and character sets. */
  public String identifierOrString() {
    return require(peek().isName() || peek().kind() == Kind.STRING, "a name").text();
  }

  /** Consumes names that are separated by dots. A final {@code .*} is not consumed. */
  public List<String> qualifiedName() {
    List<String> parts = new ArrayList<>(List.of(identifier()));
    while (at(".") && peek(1).isName()) {
      position++;
      parts.add(identifier());
    }
    return parts;
  }

  /** Consumes a user variable, and returns its name in lower case, with the {@code @}. */
  public String userVariable() {
    return require(
            peek().kind() == Kind.VARIABLE && !peek().text().startsWith("@@"), "a user variable")
        .text()
        .toLowerCase(Locale.ROOT);
  }

  public String string() {
    return require(peek().kind() == Kind.STRING, "a string").text();
  }

  /** Consumes an integer with an optional sign. */
  public long integer() {
    int start = position;
    if (literal() instanceof LiteralValue.Int integer) {
      return integer.value();
    }
    position = start;
    throw error("expected an integer");
  }

  /** Consumes a string, a number with an optional sign, NULL, TRUE or FALSE. */
  public LiteralValue literal() {
    if (accept("NULL")) {
      return LiteralValue.NULL;
    }
    if (at("TRUE") || at("FALSE")) {
      return new LiteralValue.Bool(next().is("TRUE"));
    }
    boolean negative = peek(1).kind() == Kind.NUMBER && acceptAny("-", "+").equals("-");
    LiteralValue value =
        text.literal(peek(), negative).orElseThrow(() -> error("expected a literal"));
    position++;
    return value;
  }

  /** Reads one or more elements that are separated by commas. */
  public <T> List<T> commaSeparated(Supplier<T> element) {
    List<T> elements = new ArrayList<>();
    do {
      elements.add(element.get());
    } while (accept(","));
    return elements;
  }

  /** Consumes a group in parentheses, and returns the tokens between them. */
  public List<Token> parenthesized() {
    expect("(");
    List<Token> inner = until();
    expect(")");
    return inner;
  }

  /**
   * Consumes and returns the tokens before the first of some keywords that is outside parentheses
   * and does not follow a dot. It also stops at an unmatched closing parenthesis and at the end.
   */
  public List<Token> until(String... keywords) {
    Set<String> stops = Set.of(keywords);
    int start = position;
    while (!atEnd() && !at(")") && !(stops.contains(peek().keyword()) && !peek(-1).is("."))) {
      position =
          Math.min(tokens.size(), 1 + (at("(") ? SqlText.closing(tokens, position) : position));
    }
    return tokens.subList(start, position);
  }

  /** Consumes and returns the remaining tokens. */
  public List<Token> rest() {
    int start = position;
    position = tokens.size();
    return tokens.subList(start, position);
  }

  /** Creates a syntax error at the next token. {@code problem} is a clause: "expected a name". */
  public SqlException error(String problem) {
    return text.syntaxError(peek(), problem);
  }

  /** Like {@link #error}, at a token that has been consumed. */
  public SqlException errorAt(Token token, String problem) {
    return text.syntaxError(token, problem);
  }

  private Token require(boolean found, String expected) {
    if (!found) {
      throw error("expected " + expected);
    }
    return next();
  }
}
