package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One statement as the client sent it, split into tokens. Immutable. */
public final class SqlText {
  /** The deepest nesting of parentheses, brackets and {@code CASE}, which parsers recurse into. */
  public static final int NESTING_MAX = 64;

  private static final int EXCERPT_LENGTH = 60;
  private static final Set<String> WRITES =
      Set.of("INSERT", "REPLACE", "UPDATE", "DELETE", "MERGE");

  private final String source;
  private final Dialect dialect;
  private final Set<SyntaxOption> options;
  private final List<Token> tokens;
  private final int placeholders;
  private final boolean write;
  private final boolean locking;
  private final Set<String> assignedVariables;

  /** Computed on first use. A race only computes it twice. */
  private @Nullable StatementDigest digest;

  SqlText(
      String source,
      Dialect dialect,
      Set<SyntaxOption> options,
      List<Token> tokens,
      int placeholders) {
    this.source = source;
    this.dialect = dialect;
    this.options = options;
    this.tokens = Collections.unmodifiableList(tokens);
    this.placeholders = placeholders;
    boolean writes = WRITES.contains(keyword(0));
    boolean locks = false;
    int depth = 0;
    int cases = 0;
    Set<String> assigned = null;
    for (int i = 0; i < tokens.size(); i++) {
      switch (tokens.get(i).keyword()) {
        case "(", "[" -> depth++;
        case ")", "]" -> depth = Math.max(0, depth - 1);
        case "CASE" -> cases += token(i - 1).is(".") ? 0 : 1;
        case "END" -> cases = Math.max(0, cases - 1);
        case ":=" -> {
          if (token(i - 1).kind() == Token.Kind.VARIABLE) {
            assigned = assigned == null ? new TreeSet<>() : assigned;
            assigned.add(token(i - 1).text().toLowerCase(Locale.ROOT));
          }
        }
        case "FOR", "LOCK" -> locks |= startsLockingClause(tokens, i);
        case "INSERT", "REPLACE", "UPDATE", "DELETE" ->
            writes |= depth == 0 && keyword(0).equals("WITH") && token(i - 1).is(")");
        default -> {}
      }
      if (depth + cases > NESTING_MAX) {
        throw syntaxError(tokens.get(i), "more than " + NESTING_MAX + " levels are nested");
      }
    }
    this.write = writes;
    this.locking = locks;
    this.assignedVariables = assigned == null ? Set.of() : Collections.unmodifiableSet(assigned);
  }

  /** Parses one statement in MySQL's dialect. */
  public static SqlText parse(String source) {
    return parse(source, Dialect.MYSQL);
  }

  /** Parses one statement, which may be empty and may end with a semicolon. */
  public static SqlText parse(String source, Dialect dialect) {
    return parse(source, dialect, Set.of());
  }

  /** Parses one statement with the options of a session. */
  public static SqlText parse(String source, Dialect dialect, Set<SyntaxOption> options) {
    List<SqlText> statements = split(Lexer.ofOneStatement(source, dialect), dialect, options);
    if (statements.size() > 1) {
      throw syntaxError(statements.get(1).source, 0, "only one statement is allowed here");
    }
    return statements.isEmpty()
        ? new SqlText(source, dialect, options, List.of(), 0)
        : statements.get(0);
  }

  /** Splits a script in MySQL's dialect. */
  public static List<SqlText> split(String script) {
    return split(script, Dialect.MYSQL);
  }

  /** Splits a script at its semicolons, and omits empty statements. */
  public static List<SqlText> split(String script, Dialect dialect) {
    return split(new Lexer(script, dialect), dialect, Set.of());
  }

  private static List<SqlText> split(Lexer lexer, Dialect dialect, Set<SyntaxOption> options) {
    List<SqlText> statements = new ArrayList<>(1);
    while (lexer.hasNext()) {
      SqlText statement = lexer.next(dialect, options);
      if (!statement.tokens.isEmpty()) {
        statements.add(statement);
      }
    }
    return statements;
  }

  /** Returns the same statement, read by the rules of a dialect. */
  public SqlText in(Dialect other) {
    return other == dialect ? this : parse(source, other);
  }

  /** Returns the statement that consists of the tokens from {@code from} to before {@code to}. */
  SqlText range(int from, int to) {
    if (from >= to) {
      return new SqlText("", dialect, options, List.of(), 0);
    }
    int offset = tokens.get(from).start();
    List<Token> moved = new ArrayList<>();
    int count = 0;
    for (Token token : tokens.subList(from, to)) {
      String text =
          token.kind() == Token.Kind.PLACEHOLDER ? Integer.toString(count++) : token.text();
      moved.add(Token.at(token.kind(), text, token.start() - offset, token.end() - offset));
    }
    return new SqlText(
        source.substring(offset, tokens.get(to - 1).end()), dialect, options, moved, count);
  }

  /** Returns the text, without a final semicolon. */
  public String source() {
    return source;
  }

  public Dialect dialect() {
    return dialect;
  }

  /** Returns the options that were in effect when the statement was read. */
  public Set<SyntaxOption> options() {
    return options;
  }

  /** Returns the tokens, without comments. */
  List<Token> tokens() {
    return tokens;
  }

  /** Returns the token at a position, or {@link Token#END} if there is none. */
  Token token(int position) {
    return at(tokens, position);
  }

  /** Returns the token at a position in upper case if it is an unquoted word, or else "". */
  String keyword(int position) {
    Token token = token(position);
    return token.kind() == Token.Kind.WORD ? token.keyword() : "";
  }

  /** Decodes a string or a number of this statement. Returns empty for other tokens. */
  Optional<LiteralValue> literal(Token token, boolean negated) {
    return switch (token.kind()) {
      case STRING -> Optional.of(new LiteralValue.Text(token.text()));
      case BINARY -> {
        boolean numeric = "0xXbB".indexOf(source.charAt(token.start())) >= 0;
        yield Optional.of(new LiteralValue.Binary(token.text(), numeric));
      }
      case NUMBER -> LiteralValue.ofNumber(negated ? "-" + token.text() : token.text());
      default -> Optional.empty();
    };
  }

  /** Fails unless there is one argument for each placeholder. */
  public void requireArguments(int count) {
    if (count != placeholders) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The statement has %d placeholders, but %d arguments were given.", placeholders, count);
    }
  }

  /** Returns the variables before a {@code :=}, in lower case and with their prefixes. */
  public Set<String> assignedVariables() {
    return assignedVariables;
  }

  /** Returns the statement's identity in statistics. A prepared statement computes it only once. */
  public StatementDigest digest() {
    StatementDigest known = digest;
    if (known == null) {
      digest = known = new StatementDigest(tokens);
    }
    return known;
  }

  /** Returns whether the statement has nothing but comments. */
  public boolean isEmpty() {
    return tokens.isEmpty();
  }

  /** Returns the number of tokens, which determines the memory that the statement occupies. */
  public int tokenCount() {
    return tokens.size();
  }

  /**
   * Returns the text without comments, with one space between tokens, and with strings and names in
   * the form of the default {@code sql_mode}.
   */
  public String standardForm() {
    return join(tokens);
  }

  /** Returns the number of {@code ?} placeholders. */
  public int placeholders() {
    return placeholders;
  }

  /**
   * Returns whether this is an {@code INSERT}, {@code REPLACE}, {@code UPDATE} or {@code DELETE}.
   */
  public boolean isWrite() {
    return write;
  }

  /** Returns whether this is DML or a locking read, both of which need a transaction. */
  public boolean needsTransaction() {
    return write || locking;
  }

  /** Returns whether {@code FOR UPDATE} or one of its variants starts at a position. */
  private static boolean startsLockingClause(List<Token> tokens, int position) {
    Token next = at(tokens, position + 1);
    return at(tokens, position).is("FOR")
        ? (next.is("UPDATE") || next.is("SHARE")) && !at(tokens, position + 2).is("IN")
        : at(tokens, position).is("LOCK") && next.is("IN") && at(tokens, position + 2).is("SHARE");
  }

  /** Returns the token at a position, or {@link Token#END} if there is none. */
  static Token at(List<Token> tokens, int position) {
    return position >= 0 && position < tokens.size() ? tokens.get(position) : Token.END;
  }

  /** Returns the position of the parenthesis that closes the one at {@code open}, or the size. */
  static int closing(List<Token> tokens, int open) {
    int depth = 0;
    for (int i = open; i < tokens.size(); i++) {
      depth += tokens.get(i).is("(") ? 1 : tokens.get(i).is(")") ? -1 : 0;
      if (depth == 0) {
        return i;
      }
    }
    return tokens.size();
  }

  /** Joins tokens to text without comments, in which literals have a standard form. */
  static String join(List<Token> tokens) {
    StringJoiner text = new StringJoiner(" ");
    tokens.forEach(token -> text.add(token.sql()));
    return text.toString();
  }

  /** Creates a syntax error that quotes the statement from a token on. */
  SqlException syntaxError(Token token, String problem) {
    return syntaxError(source, token.start() < 0 ? source.length() : token.start(), problem);
  }

  static SqlException syntaxError(String source, int offset, String problem) {
    if (offset >= source.length()) {
      return SqlError.SYNTAX.exception("Syntax error at the end of the statement: %s.", problem);
    }
    long line = 1 + source.chars().limit(offset).filter(c -> c == '\n').count();
    if (mayContainPassword(source)) {
      return SqlError.SYNTAX.exception(
          "Syntax error at line %d, column %d: %s.",
          line, offset - source.lastIndexOf('\n', offset - 1), problem);
    }
    String excerpt = source.substring(offset, Math.min(source.length(), offset + EXCERPT_LENGTH));
    return SqlError.SYNTAX.exception(
        "Syntax error near '%s' at line %d: %s.", excerpt, line, problem);
  }

  /** Examines the characters, because an invalid statement may have no tokens. */
  private static boolean mayContainPassword(String source) {
    String lower = source.toLowerCase(Locale.ROOT);
    return lower.contains("identified")
        || (lower.contains("password")
            && (lower.contains("set")
                || lower.contains("create user")
                || lower.contains("alter user")));
  }

  @Override
  public String toString() {
    return source;
  }
}
