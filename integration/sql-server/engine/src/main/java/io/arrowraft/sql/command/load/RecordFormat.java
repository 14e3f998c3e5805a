package io.arrowraft.sql.command.load;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.nio.charset.StandardCharsets;

/** The {@code FIELDS} and {@code LINES} clauses. */
final class RecordFormat {
  /** Equal to no byte, and not to the end of the file. */
  static final int NONE = -2;

  byte[] fieldEnd = {'\t'};
  byte[] lineStart = {};
  byte[] lineEnd = {'\n'};
  int quote = NONE;
  int escape = '\\';

  /** Parses the clauses, which are optional. */
  RecordFormat(TokenCursor tokens) {
    for (boolean more = !tokens.acceptAny("FIELDS", "COLUMNS").isEmpty(); more; ) {
      tokens.accept("OPTIONALLY");
      switch (tokens.acceptAny("TERMINATED", "ENCLOSED", "ESCAPED")) {
        case "TERMINATED" -> fieldEnd = bytes(tokens);
        case "ENCLOSED" -> quote = character(tokens);
        case "ESCAPED" -> escape = character(tokens);
        default -> more = false;
      }
    }
    for (boolean more = tokens.accept("LINES"); more; ) {
      switch (tokens.acceptAny("STARTING", "TERMINATED")) {
        case "STARTING" -> lineStart = bytes(tokens);
        case "TERMINATED" -> lineEnd = bytes(tokens);
        default -> more = false;
      }
    }
    if (fieldEnd.length == 0 || lineEnd.length == 0) {
      throw SqlError.UNSUPPORTED.exception(
          "Fields and lines of a fixed width are not supported. Give both a terminator.");
    }
  }

  private static byte[] bytes(TokenCursor tokens) {
    tokens.expect("BY");
    return tokens.peek().kind() == Token.Kind.BINARY
        ? tokens.next().bytes()
        : tokens.string().getBytes(StandardCharsets.UTF_8);
  }

  private static int character(TokenCursor tokens) {
    byte[] given = bytes(tokens);
    if (given.length > 1) {
      throw SqlError.INVALID_FIELD_SEPARATOR.exception(
          "ENCLOSED BY and ESCAPED BY take at most one byte.");
    }
    return given.length == 0 ? NONE : Byte.toUnsignedInt(given[0]);
  }
}
