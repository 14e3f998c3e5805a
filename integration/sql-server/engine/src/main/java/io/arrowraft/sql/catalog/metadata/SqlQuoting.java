package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.sql.parser.Keywords;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Quotes names and strings in a form that both MySQL and Spark parse. */
public final class SqlQuoting {
  private SqlQuoting() {}

  public static String identifier(String name) {
    return Token.quoteName(name);
  }

  public static String identifiers(List<String> names) {
    return names.stream().map(SqlQuoting::identifier).collect(Collectors.joining(","));
  }

  public static String table(TableName name) {
    return identifier(name.namespace()) + "." + identifier(name.name());
  }

  /**
   * Quotes the names of a definition as {@code ANSI_QUOTES} and {@code sql_quote_show_create} say.
   */
  static String inStyleOf(SessionState session, String definition) {
    boolean ansi = session.syntax().contains(SyntaxOption.ANSI_QUOTES);
    boolean always = session.variable("@@sql_quote_show_create").value().equals(1L);
    if (always && !ansi) {
      return definition;
    }
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (Token token : SqlText.parse(definition).tokens()) {
      String name = token.text();
      if (token.kind() == Token.Kind.QUOTED_NAME) {
        boolean plain =
            name.matches("[A-Za-z_]\\w*")
                && !Keywords.RESERVED.contains(name.toUpperCase(Locale.ROOT));
        String quoted = ansi ? '"' + name.replace("\"", "\"\"") + '"' : identifier(name);
        result.append(definition, copied, token.start()).append(plain && !always ? name : quoted);
        copied = token.end();
      }
    }
    return result.append(definition, copied, definition.length()).toString();
  }

  public static String string(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n") + "'";
  }
}
