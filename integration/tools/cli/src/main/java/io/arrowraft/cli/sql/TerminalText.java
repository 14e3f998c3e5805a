package io.arrowraft.cli.sql;

import org.jline.utils.WCWidth;

/** Prepares values for display on a terminal. */
final class TerminalText {
  private TerminalText() {}

  /**
   * Returns "NULL" for null, and replaces control characters other than line feeds, so that stored
   * data can neither break the layout nor send commands to the terminal.
   */
  static String escape(String value) {
    if (value == null) {
      return "NULL";
    }
    StringBuilder escaped = new StringBuilder(value.length());
    for (char next : value.toCharArray()) {
      if (next == '\n' || !Character.isISOControl(next)) {
        escaped.append(next);
      } else {
        escaped.append(
            next == '\t' ? "\\t" : next == '\r' ? "\\r" : "\\x%02X".formatted((int) next));
      }
    }
    return escaped.toString();
  }

  /** Returns the number of terminal columns that a line occupies. */
  static int width(String line) {
    return line.codePoints().map(c -> c < 0x80 ? 1 : Math.max(0, WCWidth.wcwidth(c))).sum();
  }

  static String pad(String line, int width, boolean alignRight) {
    String padding = " ".repeat(Math.max(0, width - width(line)));
    return alignRight ? padding + line : line + padding;
  }
}
