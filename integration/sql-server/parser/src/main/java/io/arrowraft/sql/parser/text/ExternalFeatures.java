package io.arrowraft.sql.parser.text;

import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the statements of Spark SQL that read files or load code. Security does not depend on
 * it: it is applied only to statements that the planner has rejected.
 */
public final class ExternalFeatures {
  private static final Set<String> FORMATS =
      Set.of("CSV", "JSON", "PARQUET", "ORC", "TEXT", "XML", "AVRO", "BINARYFILE");
  private static final Set<String> FUNCTIONS = Set.of("REFLECT", "TRY_REFLECT", "JAVA_METHOD");
  private static final Set<String> RESOURCES =
      Set.of("JAR", "JARS", "FILE", "FILES", "ARCHIVE", "ARCHIVES");

  private ExternalFeatures() {}

  /** Returns the feature that a statement uses, or empty if it uses none. */
  public static Optional<String> usedBy(SqlText text) {
    if ((text.token(0).is("ADD") || text.token(0).is("LIST"))
        && RESOURCES.contains(text.keyword(1))) {
      return Optional.of(text.keyword(0) + " " + text.keyword(1));
    }
    for (int i = 1; i < text.tokens().size(); i++) {
      String word = text.keyword(i);
      Token next = text.token(i + 1);
      if (FORMATS.contains(word) && next.is(".") && isPath(text.token(i + 2))) {
        return Optional.of("Reading a file");
      } else if (FUNCTIONS.contains(word) && next.is("(") && !text.token(i - 1).is("INTO")) {
        return Optional.of("The function " + text.token(i).text());
      } else if (word.equals("USING") && next.kind() == Token.Kind.STRING) {
        return Optional.of("TRANSFORM");
      } else if (word.equals("DIRECTORY") && text.token(1).is("OVERWRITE")) {
        return Optional.of("Writing a directory");
      }
    }
    return Optional.empty();
  }

  private static boolean isPath(Token name) {
    return name.kind() == Token.Kind.QUOTED_NAME
        && (name.text().contains("/") || name.text().contains("."));
  }
}
