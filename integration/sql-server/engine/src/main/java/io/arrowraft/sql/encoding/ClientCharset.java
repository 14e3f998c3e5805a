package io.arrowraft.sql.encoding;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlBytes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The character sets that clients can use. The engine's strings are always in UTF-8. */
public enum ClientCharset {
  UTF8(255, 4),
  /** MySQL's latin1: Windows-1252, with its five undefined bytes mapped to control characters. */
  LATIN1(8, 1),
  ASCII(11, 1);

  /** The character for each byte. */
  private static final String LATIN1_CHARACTERS = latin1Characters();

  private final int collation;
  private final int characterBytesMax;

  ClientCharset(int collation, int characterBytesMax) {
    this.collation = collation;
    this.characterBytesMax = characterBytesMax;
  }

  private static String latin1Characters() {
    Charset windows = Charset.forName("windows-1252");
    StringBuilder characters = new StringBuilder();
    for (int i = 0; i < 256; i++) {
      char decoded = new String(new byte[] {(byte) i}, windows).charAt(0);
      characters.append(decoded == '\uFFFD' ? (char) i : decoded);
    }
    return characters.toString();
  }

  /** Returns the character set with a MySQL name. */
  public static ClientCharset named(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "utf8", "utf8mb3", "utf8mb4", "binary" -> UTF8;
      case "latin1" -> LATIN1;
      case "ascii" -> ASCII;
      default -> throw unsupported(name);
    };
  }

  private static SqlException unsupported(String which) {
    return SqlError.UNKNOWN_CHARACTER_SET.exception(
        "The character set %s is not supported. Connect with utf8mb4.", which);
  }

  public String mysqlName() {
    return this == UTF8 ? "utf8mb4" : name().toLowerCase(Locale.ROOT);
  }

  /** Returns the number of the default collation, by which clients identify the character set. */
  public int collation() {
    return collation;
  }

  public int characterBytesMax() {
    return characterBytesMax;
  }

  /** Decodes a statement, whose binary literals may contain raw bytes. */
  public String decodeStatement(byte[] bytes) {
    if (this == UTF8) {
      return SqlBytes.decode(bytes);
    }
    String text = decode(bytes);
    // The conversion to UTF-8 would change the bytes of such a literal.
    if (text.chars().anyMatch(character -> character >= 128)
        && text.toLowerCase(Locale.ROOT).contains("_binary")) {
      throw SqlError.INVALID_CHARACTER_STRING.exception(
          "A latin1 statement cannot contain both _binary and bytes above 127. Connect with"
              + " utf8mb4, or write the bytes as X'...'.");
    }
    return text;
  }

  /** Decodes a name or a password, and fails if it is invalid. */
  public String decode(byte[] bytes) {
    return tryDecode(bytes)
        .orElseThrow(
            () ->
                SqlError.INVALID_CHARACTER_STRING.exception(
                    "The request contains text that is not valid %s. Set the connection's"
                        + " character set to the encoding that the application uses.",
                    mysqlName()));
  }

  /** Returns empty if the bytes are not a string in this character set. */
  public Optional<String> tryDecode(byte[] bytes) {
    if (this == LATIN1) {
      char[] characters = new char[bytes.length];
      for (int i = 0; i < bytes.length; i++) {
        characters[i] = LATIN1_CHARACTERS.charAt(bytes[i] & 0xFF);
      }
      return Optional.of(new String(characters));
    }
    Charset charset = this == UTF8 ? StandardCharsets.UTF_8 : StandardCharsets.US_ASCII;
    String text = new String(bytes, charset);
    // Java decodes invalid bytes as U+FFFD, which may also be in the original.
    boolean valid = text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(charset), bytes);
    return valid ? Optional.of(text) : Optional.empty();
  }

  /** Encodes a value, and fails if this character set lacks one of its characters. */
  public byte[] encode(String text) {
    return encode(text, true);
  }

  /** Encodes a message or a label, with a question mark for each missing character. */
  public byte[] encodeLabel(String text) {
    return encode(text, false);
  }

  private byte[] encode(String text, boolean exact) {
    if (this == UTF8) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    byte[] bytes = new byte[text.length()];
    for (int i = 0; i < bytes.length; i++) {
      char character = text.charAt(i);
      int code = character < 128 ? character : LATIN1_CHARACTERS.indexOf(character);
      boolean missing = code < 0 || (this == ASCII && code >= 128);
      if (missing && exact) {
        throw SqlError.INVALID_CHARACTER_STRING.exception(
            "The result contains the character U+%04X, which %s lacks. Connect with utf8mb4.",
            text.codePointAt(i), mysqlName());
      }
      bytes[i] = (byte) (missing ? '?' : code);
    }
    return bytes;
  }
}
