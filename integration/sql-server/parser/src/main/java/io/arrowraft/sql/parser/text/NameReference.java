package io.arrowraft.sql.parser.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An occurrence of a name in SQL text, for edits that must preserve the rest of the text.
 *
 * @param name without quotes; a variable has its prefix
 * @param called whether an opening parenthesis follows, as in {@code length(title)}
 * @param start the offset of its first character in the text
 * @param end the offset after its last character
 */
public record NameReference(String name, Form form, boolean called, int start, int end) {
  /** The syntactic form of a name. */
  public enum Form {
    /** A word, which may also be a keyword. */
    UNQUOTED,
    QUOTED,
    VARIABLE
  }

  /** Returns the names outside strings and comments, in order. */
  public static List<NameReference> findAll(SqlText text) {
    List<NameReference> references = new ArrayList<>();
    for (int i = 0; i < text.tokenCount(); i++) {
      Token token = text.token(i);
      boolean called = text.token(i + 1).is("(");
      formOf(token)
          .ifPresent(
              form ->
                  references.add(
                      new NameReference(token.text(), form, called, token.start(), token.end())));
    }
    return references;
  }

  /** Returns the text after replacing each name for which a function returns new SQL. */
  public static String replaceAll(
      SqlText text, Function<NameReference, Optional<String>> replacement) {
    String source = text.source();
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (NameReference reference : findAll(text)) {
      Optional<String> sql = replacement.apply(reference);
      if (sql.isPresent()) {
        result.append(source, copied, reference.start()).append(sql.get());
        copied = reference.end();
      }
    }
    return result.append(source, copied, source.length()).toString();
  }

  private static Optional<Form> formOf(Token token) {
    return switch (token.kind()) {
      case WORD -> Optional.of(Form.UNQUOTED);
      case QUOTED_NAME -> Optional.of(Form.QUOTED);
      case VARIABLE -> Optional.of(Form.VARIABLE);
      default -> Optional.empty();
    };
  }
}
