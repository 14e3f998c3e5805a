package io.arrowraft.sql.ddl;

import com.alibaba.druid.DbType;
import com.alibaba.druid.sql.SQLUtils;
import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLObject;
import com.alibaba.druid.sql.ast.SQLObjectImpl;
import com.alibaba.druid.sql.ast.SQLStatement;
import com.alibaba.druid.sql.ast.expr.SQLIdentifierExpr;
import com.alibaba.druid.sql.ast.expr.SQLPropertyExpr;
import com.alibaba.druid.sql.ast.expr.SQLTextLiteralExpr;
import com.alibaba.druid.sql.ast.statement.SQLExprTableSource;
import com.alibaba.druid.sql.parser.ParserException;
import com.alibaba.druid.sql.parser.SQLParserFeature;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.text.SqlText;
import io.arrowraft.sql.text.Token;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Parses MySQL's DDL with Druid, and reads names and strings from its syntax trees. */
final class DruidTrees {
  private static final Set<String> NESTED_TYPES = Set.of("ARRAY", "MAP", "STRUCT");
  private static final Set<String> INTERVAL_WORDS =
      Set.of("YEAR", "MONTH", "DAY", "HOUR", "MINUTE", "SECOND", "TO");

  private DruidTrees() {}

  /** Parses a statement from its tokens, so that comments and literals follow our lexer's rules. */
  static SQLStatement parse(List<Token> tokens) {
    try {
      return SQLUtils.parseSingleStatement(
          SqlText.join(withQuotedSparkTypes(tokens)), DbType.mysql, SQLParserFeature.PipesAsConcat);
    } catch (RuntimeException invalid) { // Druid fails in various ways on malformed input.
      // Druid's positions refer to the joined tokens, which the client has not seen.
      String problem =
          invalid instanceof ParserException
              ? String.valueOf(invalid.getMessage())
                  .replaceAll("^syntax error, |,? pos \\d+, line \\d+, column \\d+", "")
              : "the statement is malformed";
      throw new SqlException(SqlError.SYNTAX, "Syntax error: " + problem + ".", invalid);
    }
  }

  /** Turns a type such as {@code STRUCT<a: INT>} into one name, which Spark parses later. */
  private static List<Token> withQuotedSparkTypes(List<Token> tokens) {
    List<Token> result = new ArrayList<>();
    for (int start = 0, end; start < tokens.size(); start = end) {
      end = endOfSparkType(tokens, start);
      result.add(
          end == start + 1
              ? tokens.get(start)
              : Token.of(Token.Kind.QUOTED_NAME, SqlText.join(tokens.subList(start, end))));
    }
    return result;
  }

  private static int endOfSparkType(List<Token> tokens, int start) {
    int end = start + 1;
    if (tokens.get(start).is("INTERVAL")) {
      while (INTERVAL_WORDS.contains(SqlText.at(tokens, end).keyword())) {
        end++;
      }
      return SqlText.at(tokens, start - 1).kind() == Token.Kind.QUOTED_NAME ? end : start + 1;
    }
    if (!NESTED_TYPES.contains(tokens.get(start).keyword()) || !SqlText.at(tokens, end).is("<")) {
      return end;
    }
    for (int depth = 0; end < tokens.size(); ) {
      String symbol = tokens.get(end++).keyword();
      depth += symbol.equals("<") ? 1 : symbol.startsWith(">") ? -symbol.length() : 0;
      if (depth == 0) {
        return end;
      }
    }
    return start + 1;
  }

  /**
   * Rejects a node that has a clause other than the named fields. Druid accepts the extensions of
   * many databases, and none of them may be ignored.
   */
  static void requireOnly(SQLObject node, String... handled) {
    Set<String> known = Set.of(handled);
    for (Class<?> type = node.getClass();
        type != SQLObjectImpl.class;
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        String name = field.getName();
        boolean isClause =
            !Modifier.isStatic(field.getModifiers())
                && !name.equals("dbType")
                && !name.endsWith("HashCode64");
        if (isClause && !known.contains(name) && isSet(node, field)) {
          throw unsupported("The clause '%s' of \"%s\"".formatted(name, excerpt(node)));
        }
      }
    }
  }

  private static boolean isSet(SQLObject node, Field field) {
    try {
      field.setAccessible(true);
      Object value = field.get(node);
      if (field.getType().isPrimitive()) {
        return value instanceof Number number ? number.longValue() != 0 : value.equals(true);
      }
      return value instanceof Collection<?> list
          ? !list.isEmpty()
          : value instanceof Map<?, ?> map ? !map.isEmpty() : value != null;
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  static SqlException unsupported(SQLObject node) {
    return unsupported('"' + excerpt(node) + '"');
  }

  static SqlException unsupported(String subject) {
    return SqlError.UNSUPPORTED.exception(
        "%s is not supported. The manual lists the supported clauses under \"Tables and indexes\".",
        subject);
  }

  private static String excerpt(SQLObject node) {
    return SQLUtils.toMySqlString(node, new SQLUtils.FormatOption(true, false));
  }

  /** Returns the parts of a name, without quotes. */
  static List<String> parts(SQLExpr name) {
    if (name instanceof SQLPropertyExpr qualified) {
      List<String> parts = new ArrayList<>(parts(qualified.getOwner()));
      parts.add(unquoted(qualified.getName()));
      return parts;
    }
    return List.of(text(name));
  }

  static List<String> parts(SQLExprTableSource table) {
    requireOnly(table, "expr");
    return parts(table.getExpr());
  }

  /** Returns the content of a name or a string. */
  static String text(SQLExpr node) {
    if (node instanceof SQLTextLiteralExpr string) {
      return Objects.requireNonNullElse(string.getText(), "");
    }
    if (node instanceof SQLIdentifierExpr name) {
      return unquoted(name.getName());
    }
    throw unsupported(node);
  }

  static Optional<String> optionalText(SQLExpr node) {
    return Optional.ofNullable(node).map(DruidTrees::text);
  }

  static List<String> texts(List<? extends SQLExpr> nodes) {
    return nodes.stream().map(DruidTrees::text).toList();
  }

  static String unquoted(String name) {
    return name.startsWith("`") || name.startsWith("'")
        ? SqlText.parse(name).token(0).text()
        : name;
  }
}
