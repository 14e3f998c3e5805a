package io.arrowraft.sql.expression.limit;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.regex.RegexSyntax;
import io.arrowraft.table.regex.RegexSyntax.Kind;
import io.arrowraft.table.regex.RegexSyntax.Part;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression with Java's meaning that RE2/J matches in linear time. Not thread-safe.
 *
 * <p>RE2's classes, case folding and anchors differ from Java's, so RE2 sees none of them. Java
 * tests each character of the text against each one-character part of the pattern, which cannot
 * backtrack. Characters with the same results share a <em>symbol</em>, and RE2 matches the symbols.
 * For {@code \d+(?i)é} and the text {@code 12É}, the symbols are {@code ppq}, and RE2's pattern is
 * {@code [p]+[q]}. RE2's pattern is compiled again when a text has a new symbol.
 */
final class LinearPattern {
  /** The symbols that RE2's {@code \b} takes for word characters. */
  private static final String WORD_SYMBOLS =
      "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

  private static final char FIRST_OTHER_SYMBOL = 0x4e00;

  /** Occurs in no text. It keeps a class from being empty, or from being a pair of letter cases. */
  private static final char NO_SYMBOL = 1;

  private static final String LINE_TERMINATORS = "\n\r\u0085\u2028\u2029";
  private static final int SYMBOLS_MAX = 2_000;
  private static final int PROGRAM_LENGTH_MAX = 500_000;
  private static final int GROUPS_MAX = 100;
  private static final int KNOWN_CHARACTERS_MAX = 8_192;

  private final RegexSyntax syntax;
  private final boolean captures;
  private final Runnable checkCancelled;

  /** Java's matchers for single characters. The order is that of the bits of a signature. */
  private final Map<String, Test> tests = new LinkedHashMap<>();

  private final Map<BitSet, Character> symbols = new LinkedHashMap<>();
  private final Map<Integer, Character> known = new HashMap<>();
  private final char[] knownAscii = new char[128];
  private int wordSymbols;

  /** The test for the word characters of {@code \b}; null if the pattern has no such anchor. */
  private Test word;

  /** An anchor that depends on line terminators; null if the pattern has none. */
  private Part lineAnchor;

  /** The signature of the characters that RE2 sees as {@code \n}, which only anchors match. */
  private BitSet terminator = new BitSet();

  private int lineStarts;
  private Pattern program;

  private record Test(int bit, java.util.regex.Matcher matcher) {}

  /**
   * @param captures whether the caller needs the positions of matches and groups
   * @param checkCancelled called for each character; it interrupts a match by throwing
   */
  LinearPattern(String regex, boolean captures, Runnable checkCancelled) {
    this.captures = captures;
    this.checkCancelled = checkCancelled;
    try {
      syntax = RegexSyntax.parse(regex);
      syntax.parts().forEach(this::prepare);
    } catch (PatternSyntaxException invalid) {
      throw rejected(invalid.getDescription());
    }
    if (captures && syntax.repeatsEmpty()) {
      throw rejected("It repeats a group that can be empty. Write (a+)* instead of (a*)*");
    } else if (captures && syntax.groups() > GROUPS_MAX) {
      throw rejected("It has more than " + GROUPS_MAX + " capturing groups. Use (?:...)");
    }
  }

  private void prepare(Part part) {
    if (part.kind() == Kind.CHARACTER) {
      test(part.java());
    } else if (part.text().equalsIgnoreCase("\\b")) {
      Test previous = word;
      word = test((part.has('U') ? "(?U)" : "") + "(?s)\\b.|\\p{Mn}");
      if (previous != null && !previous.equals(word)) {
        throw rejected("Its word boundaries differ in the flag U. Set the flag at the start");
      }
    } else if (part.kind() == Kind.ANCHOR && anchor(part).startsWith("(?m")) {
      if (lineAnchor != null
          && (isMultiline(lineAnchor) != isMultiline(part)
              || lineAnchor.has('d') != part.has('d'))) {
        throw rejected("Its line anchors differ in the flag m or d. Use \\A and \\z for the text");
      }
      lineAnchor = part;
      lineStarts += part.text().equals("^") ? 1 : 0;
    }
  }

  private Test test(String regex) {
    return tests.computeIfAbsent(
        regex,
        absent -> new Test(tests.size(), java.util.regex.Pattern.compile(regex).matcher("")));
  }

  private static boolean isMultiline(Part anchor) {
    return anchor.has('m') && !anchor.text().equals("\\Z");
  }

  private static String anchor(Part part) {
    return switch (part.text()) {
      case "^" -> part.has('m') ? "(?m:^)" : "\\A";
      case "$", "\\Z" -> "(?m:$)";
      default -> part.text();
    };
  }

  RegexSyntax syntax() {
    return syntax;
  }

  /** Starts a search for the successive matches in a text. */
  Search search(String text) {
    char[] translated = new char[text.codePointCount(0, text.length())];
    int[] offsets = translated.length == text.length() ? null : new int[translated.length + 1];
    int last = lineAnchor == null || isMultiline(lineAnchor) ? -1 : finalTerminator(text);
    int at = 0;
    for (int i = 0; i < translated.length; i++) {
      int character = text.codePointAt(at);
      translated[i] = at == last || endsLine(character) ? lineEnd(character) : symbol(character);
      at += Character.charCount(character);
      if (offsets != null) {
        offsets[i + 1] = at;
      }
    }
    if (program == null) {
      program = Pattern.compile(translation());
    }
    return new Search(text, offsets, program.matcher(new Symbols(translated, checkCancelled)));
  }

  /** Returns the position before the end at which {@code $} also matches, or -1. */
  private int finalTerminator(String text) {
    boolean unix = lineAnchor.has('d');
    int last = text.length() - 1;
    if (last < 0 || (unix ? "\n" : LINE_TERMINATORS).indexOf(text.charAt(last)) < 0) {
      return -1;
    }
    return !unix && text.endsWith("\r\n") ? last - 1 : last;
  }

  private boolean endsLine(int character) {
    if (lineAnchor == null || !isMultiline(lineAnchor)) {
      return false;
    } else if (!lineAnchor.has('d') && LINE_TERMINATORS.indexOf(character) > 0) {
      throw rejected(
          "With the flag m, the lines of the text must end with \\n, but one ends with U+%04X. Replace that character, or add (?d) to ignore it"
              .formatted(character));
    }
    return character == '\n';
  }

  private char lineEnd(int character) {
    BitSet signature = signature(character);
    if (!signature.equals(terminator)) {
      terminator = signature;
      program = null;
    }
    return '\n';
  }

  private char symbol(int character) {
    if (character < knownAscii.length) {
      if (knownAscii[character] == 0) {
        knownAscii[character] = symbol(signature(character));
      }
      return knownAscii[character];
    }
    if (known.size() > KNOWN_CHARACTERS_MAX) {
      known.clear();
    }
    return known.computeIfAbsent(character, absent -> symbol(signature(character)));
  }

  private BitSet signature(int character) {
    checkCancelled.run();
    String text = Character.toString(character);
    BitSet signature = new BitSet();
    tests.values().forEach(test -> signature.set(test.bit(), test.matcher().reset(text).matches()));
    return signature;
  }

  private char symbol(BitSet signature) {
    return symbols.computeIfAbsent(
        signature,
        absent -> {
          boolean isWord = word != null && signature.get(word.bit());
          if (symbols.size() == SYMBOLS_MAX || (isWord && wordSymbols == WORD_SYMBOLS.length())) {
            throw tooManyCharacters();
          }
          program = null;
          return isWord
              ? WORD_SYMBOLS.charAt(wordSymbols++)
              : (char) (FIRST_OTHER_SYMBOL + symbols.size());
        });
  }

  private String translation() {
    StringBuilder regex = new StringBuilder();
    for (Part part : syntax.parts()) {
      checkCancelled.run();
      switch (part.kind()) {
        case CHARACTER -> {
          int bit = tests.get(part.java()).bit();
          regex.append('[').append(NO_SYMBOL).append(terminator.get(bit) ? "\n" : "");
          symbols.forEach((signature, symbol) -> regex.append(signature.get(bit) ? symbol : ""));
          regex.append(']');
        }
        case ANCHOR -> regex.append(anchor(part));
        case OPEN -> regex.append(captures ? part.text() : "(?:");
        default -> regex.append(part.text());
      }
      if (regex.length() > PROGRAM_LENGTH_MAX) {
        throw tooManyCharacters();
      }
    }
    return regex.toString();
  }

  private static SqlException tooManyCharacters() {
    return rejected("It distinguishes too many different characters. Use several simpler patterns");
  }

  private static SqlException rejected(String reason) {
    return SqlError.INVALID_ARGUMENT.exception("The regular expression is invalid: %s.", reason);
  }

  /** The matches in one text. Positions count UTF-16 units. */
  final class Search {
    private final String text;
    private final Matcher matcher;

    /** The position of each symbol in the text; null if it is the symbol's index. */
    private final int[] offsets;

    private Search(String text, int[] offsets, Matcher matcher) {
      this.text = text;
      this.offsets = offsets;
      this.matcher = matcher;
    }

    /** Finds the next match. */
    boolean find() {
      if (!matcher.find()) {
        return false;
      } else if (lineStarts == 0
          || end() < text.length()
          || !(text.isEmpty() || text.endsWith("\n"))) {
        return true;
      }
      // Unlike RE2, Java does not start a line at the end of the text.
      List<Part> parts = syntax.parts();
      if (lineStarts > 1 || syntax.branches() || !parts.get(0).text().equals("^")) {
        throw rejected(
            "With the flag m, a match can include the end of this text only if ^ occurs once, at the start of the pattern. Move the ^, or remove the final line break");
      }
      return start() < text.length();
    }

    int start() {
      return position(matcher.start());
    }

    int end() {
      return position(matcher.end());
    }

    /** Returns the text of a group, which is empty if the group is not part of the match. */
    String group(int group) {
      int start = matcher.start(group);
      return start < 0 ? "" : text.substring(position(start), position(matcher.end(group)));
    }

    private int position(int symbol) {
      return offsets == null ? symbol : offsets[symbol];
    }
  }

  /** RE2/J's input. It does at most one step for each instruction between two reads. */
  private static final class Symbols implements CharSequence {
    private final char[] symbols;
    private final Runnable checkCancelled;

    Symbols(char[] symbols, Runnable checkCancelled) {
      this.symbols = symbols;
      this.checkCancelled = checkCancelled;
    }

    @Override
    public char charAt(int index) {
      checkCancelled.run();
      return symbols[index];
    }

    @Override
    public int length() {
      return symbols.length;
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return new String(symbols, start, end - start);
    }

    @Override
    public String toString() {
      return new String(symbols);
    }
  }
}
