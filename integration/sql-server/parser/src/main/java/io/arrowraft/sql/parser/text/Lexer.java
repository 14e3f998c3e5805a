package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Token.Kind;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the statements of a script into tokens, in one pass and without recursion. */
final class Lexer {
  /** The newest MySQL version whose versioned comments are run. */
  private static final int MYSQL_VERSION = 80_499;

  /** Symbols of several characters. Each precedes its own prefixes. */
  private static final List<String> LONG_SYMBOLS =
      List.of(
          "<=>", "->>", ">>>", "<=", ">=", "<>", "!=", "==", "!<", "!>", "<<", ">>", "||", "&&",
          "->", "=>", "::", ":=", "|>");

  private static final Set<String> STRING_PREFIXES =
      Set.of("N", "_UTF8", "_UTF8MB3", "_UTF8MB4", "_ASCII", "_LATIN1");

  private static final Pattern SPARK_CODE_POINT =
      Pattern.compile("(u|U0010|U000\\p{XDigit})\\p{XDigit}{4}|[01][0-7]{2}");

  private static final Set<String> STORED_PROGRAMS =
      Set.of("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT", "PACKAGE");

  private static final String[] SHORT_SYMBOLS = new String[0x80];

  static {
    for (char c = '!'; c <= '~'; c++) {
      SHORT_SYMBOLS[c] = String.valueOf(c).intern();
    }
  }

  /** A token of one character takes about 100 bytes, so a limit on the text is not enough. */
  private static final int TOKENS_MAX = 2_000_000;

  private final String script;
  private Dialect dialect;
  private boolean mysql;
  private Set<SyntaxOption> options = Set.of();
  private int position;

  /** Whether the next comment terminator closes a versioned comment or a hint. */
  private boolean inOpenComment;

  /** Whether the script is known to be one statement. */
  private boolean single;

  private int statementStart;
  private int placeholders;
  private int tokenCount;
  private List<Token> tokens = List.of();

  Lexer(String script, Dialect dialect) {
    this.script = script;
    this.dialect = dialect;
    this.mysql = dialect == Dialect.MYSQL;
  }

  /** Returns a lexer for which the body of a stored program extends to the end of the text. */
  static Lexer ofOneStatement(String source, Dialect dialect) {
    Lexer lexer = new Lexer(source, dialect);
    lexer.single = true;
    return lexer;
  }

  boolean hasNext() {
    return position < script.length();
  }

  /** Returns whether anything but comments and semicolons remains. */
  boolean hasStatement() {
    int start = position;
    tokens = new ArrayList<>(0);
    while (hasNext()) {
      if (peek(0) <= ' ' || peek(0) == ';') {
        position++;
      } else if (!comment()) {
        break;
      }
    }
    boolean found = hasNext() || inOpenComment;
    position = start;
    inOpenComment = false;
    return found;
  }

  /** Reads up to the next semicolon. The statement may be empty. */
  SqlText next(Dialect newDialect, Set<SyntaxOption> newOptions) {
    dialect = newDialect;
    mysql = dialect == Dialect.MYSQL;
    options = newOptions;
    tokens = new ArrayList<>(32);
    placeholders = 0;
    while (hasNext() && peek(0) <= ' ') {
      position++;
    }
    statementStart = position;
    while (hasNext() && peek(0) != ';') {
      if (peek(0) <= ' ') {
        position++;
      } else if (!comment()) {
        token();
      }
    }
    if (single && mysql && hasNext() && definesStoredProgram()) {
      // The semicolon is part of the body, whose tokens no parser needs.
      position = script.length();
      inOpenComment = false;
    }
    if (inOpenComment) {
      throw error(statementStart, "a comment is not closed");
    }
    String source = script.substring(statementStart, position).stripTrailing();
    position++;
    return new SqlText(source, dialect, options, tokens, placeholders);
  }

  /** Returns whether the tokens so far start as {@code CREATE DEFINER = ann PROCEDURE} does. */
  private boolean definesStoredProgram() {
    if (!SqlText.at(tokens, 0).is("CREATE") && !SqlText.at(tokens, 0).is("ALTER")) {
      return false;
    }
    int object = SqlText.at(tokens, 1).is("OR") ? 3 : 1;
    if (SqlText.at(tokens, object).is("DEFINER")) {
      return tokens.stream()
          .takeWhile(token -> !token.is("VIEW"))
          .anyMatch(token -> STORED_PROGRAMS.contains(token.keyword()));
    }
    return STORED_PROGRAMS.contains(SqlText.at(tokens, object).keyword());
  }

  private char peek(int ahead) {
    return position + ahead < script.length() ? script.charAt(position + ahead) : '\0';
  }

  private void add(Kind kind, String text, int start) {
    if (++tokenCount > TOKENS_MAX) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The request has more than %d tokens. Split it into smaller requests.", TOKENS_MAX);
    }
    tokens.add(Token.at(kind, text, start - statementStart, position - statementStart));
  }

  private Token last() {
    return tokens.isEmpty() ? Token.END : tokens.get(tokens.size() - 1);
  }

  private int removeLast() {
    return statementStart + tokens.remove(tokens.size() - 1).start();
  }

  private boolean lastEndsAt(int offset) {
    return last().end() == offset - statementStart;
  }

  private RuntimeException error(int offset, String problem) {
    return SqlText.syntaxError(script, offset, problem);
  }

  private boolean comment() {
    char c = peek(0);
    if ((c == '#' && mysql) || (c == '-' && peek(1) == '-' && (!mysql || peek(2) <= ' '))) {
      while (hasNext() && peek(0) != '\n' && (mysql || peek(0) != '\r')) {
        position += !mysql && peek(0) == '\\' && peek(1) == '\n' ? 2 : 1;
      }
    } else if (c == '/' && peek(1) == '*') {
      blockComment();
    } else if (c == '*' && peek(1) == '/' && inOpenComment) {
      inOpenComment = false;
      position += 2;
      if (!mysql) {
        add(Kind.SYMBOL, "*/", position - 2);
      }
    } else {
      return false;
    }
    return true;
  }

  private void blockComment() {
    int start = position;
    position += 2;
    if (!mysql && peek(0) == '+') {
      position++;
      inOpenComment = true;
      add(Kind.SYMBOL, "/*+", start);
      return;
    }
    if (mysql && peek(0) == '!' && acceptsVersion()) {
      inOpenComment = true;
      return;
    }
    for (int depth = 1; depth > 0; position++) {
      if (!hasNext()) {
        throw error(start, "a comment is not closed");
      } else if (peek(0) == '*' && peek(1) == '/') {
        depth--;
        position++;
      } else if (!mysql && peek(0) == '/' && peek(1) == '*' && peek(2) != '+') {
        depth++;
        position++;
      }
    }
  }

  private boolean acceptsVersion() {
    int start = ++position;
    while (isDigit(peek(0)) && position - start < 6) {
      position++;
    }
    if (position - start < 5) {
      position = start;
      return true;
    }
    return Integer.parseInt(script, start, position, 10) <= MYSQL_VERSION;
  }

  private void token() {
    char c = peek(0);
    int start = position;
    boolean afterName = last().isName() && lastEndsAt(start);
    if (isQuote(start)) {
      string();
    } else if (c == '`' || c == '"') {
      add(Kind.QUOTED_NAME, quoted(false), start);
    } else if (isDigit(c) || (c == '.' && isDigit(peek(1)) && !afterName)) {
      number();
    } else if (isWordPart(c)) {
      String word = word();
      boolean isFloat =
          options.contains(SyntaxOption.REAL_AS_FLOAT)
              && word.equalsIgnoreCase("REAL")
              && !last().is(".");
      add(Kind.WORD, isFloat ? "FLOAT" : word, start);
    } else if (c == '@' && !lastIsAccountName(start)) {
      variable();
    } else if (c == '?') {
      position++;
      add(Kind.PLACEHOLDER, Integer.toString(placeholders++), start);
    } else {
      symbol();
    }
  }

  /** Returns whether an {@code @} separates the parts of an account, as in {@code 'ann'@'%'}. */
  private boolean lastIsAccountName(int offset) {
    Token last = last();
    return lastEndsAt(offset)
        && (last.isName() || last.kind() == Kind.STRING)
        && !last.is("SELECT")
        && !last.is("SET");
  }

  private void symbol() {
    int start = position;
    String symbol = SHORT_SYMBOLS[peek(0)];
    if (symbol == null) {
      throw error(start, "unexpected control character");
    }
    if ("<=>|&:".indexOf(peek(1)) >= 0) {
      for (String candidate : LONG_SYMBOLS) {
        if (script.startsWith(candidate, start)) {
          symbol = candidate;
          break;
        }
      }
    }
    position += symbol.length();
    add(Kind.SYMBOL, symbol, start);
  }

  private String word() {
    int start = position;
    while (isWordPart(peek(0))) {
      position++;
    }
    return script.substring(start, position);
  }

  private void variable() {
    int start = position;
    String prefix = peek(1) == '@' ? "@@" : "@";
    position += prefix.length();
    StringBuilder name = new StringBuilder(prefix);
    while (true) {
      char c = peek(0);
      name.append(c == '`' || c == '\'' || c == '"' ? quoted(c != '`') : word());
      if (peek(0) != '.') {
        break;
      }
      name.append('.');
      position++;
    }
    if (name.length() == prefix.length()) {
      add(Kind.SYMBOL, prefix, start);
    } else {
      add(Kind.VARIABLE, name.toString(), start);
    }
  }

  private void number() {
    int start = position;
    if (last().is(".") && lastEndsAt(start)) {
      add(Kind.WORD, word(), start);
      return;
    }
    skipDigits();
    boolean fraction = peek(0) == '.';
    if (fraction) {
      position++;
      skipDigits();
    }
    int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
    boolean exponent = (peek(0) == 'e' || peek(0) == 'E') && isDigit(peek(1 + sign));
    if (exponent) {
      position += 1 + sign;
      skipDigits();
    }
    if (!isWordPart(peek(0)) || (mysql && (fraction || exponent))) {
      add(Kind.NUMBER, script.substring(start, position), start);
      return;
    }
    word();
    String text = script.substring(start, position);
    if (!mysql) {
      add(Kind.NUMBER, text, start);
    } else if (text.length() > 2 && text.startsWith("0x") && hasRadix(text.substring(2), 16)) {
      binary((text.length() % 2 == 0 ? "" : "0") + text.substring(2), start);
    } else if (text.length() > 2 && text.startsWith("0b") && hasRadix(text.substring(2), 2)) {
      binary(bitsToHex(text.substring(2), start), start);
    } else {
      add(Kind.WORD, text, start);
    }
  }

  private void skipDigits() {
    while (isDigit(peek(0))) {
      position++;
    }
  }

  private void binary(String hex, int start) {
    add(Kind.BINARY, hex, last().is("_BINARY") ? removeLast() : start);
  }

  private void string() {
    int start = position;
    String prefix = lastEndsAt(start) || last().keyword().startsWith("_") ? last().keyword() : "";
    if (prefix.equals("X")) {
      String digits = quoted(false);
      if (!hasRadix(digits, 16) || (mysql && digits.length() % 2 != 0)) {
        throw error(start, "a hexadecimal literal needs two hexadecimal digits for each byte");
      }
      binary((digits.length() % 2 == 0 ? "" : "0") + digits, removeLast());
    } else if (!mysql) {
      sparkString(prefix.equals("R"));
    } else if (prefix.equals("B")) {
      binary(bitsToHex(quoted(false), start), removeLast());
    } else {
      mysqlString(prefix);
    }
  }

  private void mysqlString(String prefix) {
    int start = position;
    String value = quoted(true);
    if (isQuote(skipSpaces())) {
      StringBuilder joined = new StringBuilder(value);
      for (int next = skipSpaces(); isQuote(next); next = skipSpaces()) {
        position = next;
        joined.append(quoted(true));
      }
      value = joined.toString();
    }
    if (prefix.equals("_BINARY") || SqlBytes.hasRawBytes(value)) {
      binary(HexFormat.of().formatHex(SqlBytes.encode(value)), start);
    } else {
      add(Kind.STRING, value, STRING_PREFIXES.contains(prefix) ? removeLast() : start);
    }
  }

  private int skipSpaces() {
    int next = position;
    while (next < script.length() && script.charAt(next) <= ' ') {
      next++;
    }
    return next;
  }

  /** Returns whether a string starts at an offset. */
  private boolean isQuote(int offset) {
    char c = offset < script.length() ? script.charAt(offset) : '\0';
    return c == '\'' || (c == '"' && !options.contains(SyntaxOption.ANSI_QUOTES));
  }

  private void sparkString(boolean raw) {
    int start = position;
    if (raw) {
      int end = script.indexOf(peek(0), start + 1);
      if (end < 0) {
        throw error(start, "a quotation is not closed");
      }
      position = end + 1;
      add(Kind.STRING, script.substring(start + 1, end), removeLast());
      return;
    }
    add(Kind.STRING, quoted(true), start);
  }

  /** Reads a quotation, in which a doubled quote stands for itself. */
  private String quoted(boolean escapes) {
    int start = position;
    char quote = script.charAt(position++);
    StringBuilder decoded = null;
    int run = position;
    for (; hasNext(); position++) {
      char c = script.charAt(position);
      if (c == quote && peek(1) != quote) {
        String rest = script.substring(run, position++);
        return decoded == null ? rest : decoded.append(rest).toString();
      }
      if (c == quote
          || (c == '\\' && escapes && !options.contains(SyntaxOption.NO_BACKSLASH_ESCAPES))) {
        decoded = decoded == null ? new StringBuilder() : decoded;
        decoded.append(script, run, position++);
        if (mysql || !unescapeCodePoint(decoded)) {
          unescape(peek(0), decoded);
        }
        run = position + 1;
      }
    }
    throw error(start, "a quotation is not closed");
  }

  /** Decodes one of Spark's numeric escapes if it is next, and moves to its last digit. */
  private boolean unescapeCodePoint(StringBuilder out) {
    Matcher escape = SPARK_CODE_POINT.matcher(script).region(position, script.length());
    if (!escape.lookingAt()) {
      return false;
    }
    out.appendCodePoint(
        isDigit(peek(0))
            ? Integer.parseInt(escape.group(), 8)
            : Integer.parseInt(escape.group().substring(1), 16));
    position = escape.end() - 1;
    return true;
  }

  private static void unescape(char escaped, StringBuilder out) {
    switch (escaped) {
      case '0' -> out.append('\0');
      case 'b' -> out.append('\b');
      case 'n' -> out.append('\n');
      case 'r' -> out.append('\r');
      case 't' -> out.append('\t');
      case 'Z' -> out.append('\032');
      case '%', '_' -> out.append('\\').append(escaped);
      default -> out.append(escaped);
    }
  }

  private String bitsToHex(String bits, int start) {
    if (!hasRadix(bits, 2) || bits.length() > Long.SIZE) {
      throw error(start, "a bit literal needs at most 64 binary digits");
    }
    String hex = bits.isEmpty() ? "" : new BigInteger(bits, 2).toString(16);
    return "0".repeat((bits.length() + 7) / 8 * 2 - hex.length()) + hex;
  }

  private static boolean hasRadix(String digits, int radix) {
    return digits.chars().allMatch(c -> c < 0x80 && Character.digit(c, radix) >= 0);
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isWordPart(char c) {
    return ((c | 0x20) >= 'a' && (c | 0x20) <= 'z')
        || isDigit(c)
        || c == '_'
        || c == '$'
        || c >= 0x80;
  }
}
