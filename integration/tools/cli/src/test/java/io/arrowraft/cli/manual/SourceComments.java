package io.arrowraft.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts Javadoc from the source file of a class and converts it to Markdown. */
final class SourceComments {
  private static final String COMMENT_BODY = "(?:[^*]|\\*(?!/))*+";

  private final Path file;
  private final String source;

  /** Reads the source of {@code type} from a module, given relative to the repository. */
  SourceComments(String module, Class<?> type) {
    String path = type.getNestHost().getName().replace('.', '/') + ".java";
    file = Manual.ROOT.resolve(module).resolve("src/main/java").resolve(path);
    try {
      source = Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the comment of the top-level class. */
  String ofClass() {
    return find("/\\*\\*(" + COMMENT_BODY + ")\\*/\\s*public [a-z ]*class ");
  }

  String ofConstant(Enum<?> constant) {
    return find("/\\*\\*(" + COMMENT_BODY + ")\\*/\\s*" + constant.name() + "\\b");
  }

  /** Returns the first {@code @param} tag with this name, as a sentence. */
  String ofParameter(String name) {
    String text = find("(?s)@param " + name + "\\s(.*?)(?:\\* @|\\*/)");
    return Character.toUpperCase(text.charAt(0)) + text.substring(1) + ".";
  }

  private String find(String regex) {
    Matcher comment = Pattern.compile(regex).matcher(source);
    assertThat(comment.find()).as("%s has Javadoc that matches %s", file, regex).isTrue();
    return comment
        .group(1)
        .replaceAll("(?m)^\\s*\\*", "")
        .replaceAll("\\s+", " ")
        .replaceAll("\\{@(?:code|link) (?:[a-z]+\\.){2,}([A-Z][^}]*)}", "`$1`")
        .replaceAll("\\{@link (\\w+)#(\\w+)}", "`$1.$2`")
        .replaceAll("\\{@(?:code|link) ([^}]*)}", "`$1`")
        .strip();
  }
}
