package io.arrowraft.sql.parser.text;

import java.util.HexFormat;
import java.util.Locale;

/**
 * A token of a statement.
 *
 * @param text the decoded content, as each {@link Kind} describes
 * @param keyword the text in upper case for a word, the text for a symbol, and otherwise ""
 * @param start the offset of the first character in the statement, or -1 if a rewrite created it
 * @param end the offset after the last character, or -1
 */
public record Token(Kind kind, String text, String keyword, int start, int end) {
  /** The position after the last token. */
  public static final Token END = of(Kind.END, "");

  /** The class of a token. */
  public enum Kind {
    /** A keyword or an unquoted name. */
    WORD,
    /** A name in backquotes. The text has no quotes. */
    QUOTED_NAME,
    /** A string. The text has no quotes or escapes. */
    STRING,
    /** A binary string. The text has two hexadecimal digits for each byte. */
    BINARY,
    /** A number without a sign. In Spark's dialect it may have a suffix, as in {@code 1L}. */
    NUMBER,
    /** A variable with its prefix and scope, as in {@code @x} or {@code @@session.autocommit}. */
    VARIABLE,
    /** A {@code ?} of the client. The text is its position among them, starting at 0. */
    PLACEHOLDER,
    /** A parameter of a plan. The text is its slot. The lexer never produces this kind. */
    PARAMETER,
    /** An operator or punctuation. */
    SYMBOL,
    END
  }

  static Token at(Kind kind, String text, int start, int end) {
    String keyword =
        kind == Kind.WORD ? text.toUpperCase(Locale.ROOT) : kind == Kind.SYMBOL ? text : "";
    return new Token(kind, text, keyword, start, end);
  }

  /** Creates a token for a rewrite. */
  public static Token of(Kind kind, String text) {
    return at(kind, text, -1, -1);
  }

  /** Returns a token with other content at the same position. */
  public Token with(Kind newKind, String newText) {
    return at(newKind, newText, start, end);
  }

  /** Returns whether this is a symbol, or a word that is given in upper case. */
  public boolean is(String keywordOrSymbol) {
    return keyword.equals(keywordOrSymbol);
  }

  /** Returns whether this is a word or a quoted name. */
  public boolean isName() {
    return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
  }

  /** Returns the content of a binary string. */
  public byte[] bytes() {
    return HexFormat.of().parseHex(text);
  }

  /** Returns the token in a form that both Spark's parser and our lexer read correctly. */
  public String sql() {
    return switch (kind) {
      case WORD -> isPlainWord() ? text : Quotations.name(text);
      case QUOTED_NAME -> Quotations.name(text);
      case STRING -> Quotations.string(text);
      case BINARY -> "X'" + text + "'";
      case PLACEHOLDER, PARAMETER -> "?";
      case NUMBER, VARIABLE, SYMBOL, END -> text;
    };
  }

  private boolean isPlainWord() {
    return text.chars().allMatch(c -> c < 0x80 && c != '$');
  }
}
