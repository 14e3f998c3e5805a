package io.arrowraft.table;

import io.arrowraft.table.DataType.ArrayType;
import io.arrowraft.table.DataType.Field;
import io.arrowraft.table.DataType.MapType;
import io.arrowraft.table.DataType.StructType;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prints and parses the SQL text of nested types, which is also their stored form.
 *
 * <pre>
 * ARRAY&lt;INTEGER NOT NULL&gt;
 * MAP&lt;STRING, DATE&gt;
 * STRUCT&lt;city: STRING NOT NULL COMMENT 'in English', `zip code`: INTEGER&gt;
 * STRUCT#4&lt;city: STRING, country#3: STRING&gt;
 * </pre>
 *
 * <p>A field's ID follows {@code #} only if it is not one more than that of the previous field. The
 * struct's last assigned ID follows {@code STRUCT#} only if that field was dropped. A quote within
 * a name or comment is doubled.
 */
public final class NestedTypeSql {
  private static final Pattern START =
      Pattern.compile("\\s*(ARRAY|MAP|STRUCT)\\s*(?=[<#])", Pattern.CASE_INSENSITIVE);
  private static final Pattern NAME = Pattern.compile("\\s*([A-Za-z_][A-Za-z0-9_]*)");
  private static final Pattern ID = Pattern.compile("\\s*#([0-9]{1,9})");
  private static final Pattern NOT_NULL =
      Pattern.compile("\\s+NOT\\s+NULL\\b", Pattern.CASE_INSENSITIVE);
  private static final Pattern COMMENT =
      Pattern.compile("\\s+COMMENT\\b", Pattern.CASE_INSENSITIVE);
  private static final int SHOWN_CHARACTERS = 200;

  private final String text;
  private int at;

  private NestedTypeSql(String text) {
    this.text = text;
  }

  static String print(DataType type) {
    if (type instanceof ArrayType array) {
      return "ARRAY<" + print(array.element(), array.containsNull()) + ">";
    }
    if (type instanceof MapType map) {
      return "MAP<" + map.key().sql() + ", " + print(map.value(), map.valueContainsNull()) + ">";
    }
    StructType struct = (StructType) type;
    StringJoiner fields = new StringJoiner(", ", "<", ">");
    int previous = 0;
    for (Field field : struct.fields()) {
      fields.add(
          name(field.name())
              + (field.id() == previous + 1 ? "" : "#" + field.id())
              + ": "
              + print(field.type(), field.nullable())
              + field.comment().map(comment -> " COMMENT " + quote(comment, "'")).orElse(""));
      previous = field.id();
    }
    boolean implied = struct.lastFieldId() == highestId(struct.fields());
    return "STRUCT" + (implied ? "" : "#" + struct.lastFieldId()) + fields;
  }

  private static String print(DataType type, boolean nullable) {
    return nullable ? type.sql() : type.sql() + " NOT NULL";
  }

  /** Returns a name, in backticks unless it is a plain identifier. */
  public static String name(String name) {
    return NAME.matcher(name).matches() && name.equals(name.strip()) ? name : quote(name, "`");
  }

  private static String quote(String content, String quote) {
    return quote + content.replace(quote, quote + quote) + quote;
  }

  private static int highestId(List<Field> fields) {
    return fields.stream().mapToInt(Field::id).max().orElse(0);
  }

  static boolean isNested(String sql) {
    return START.matcher(sql).lookingAt();
  }

  static DataType parse(String sql) {
    NestedTypeSql parser = new NestedTypeSql(sql);
    DataType type = parser.type(0);
    if (!sql.substring(parser.at).isBlank()) {
      throw parser.expected("the end of the type");
    }
    return type;
  }

  private DataType type(int depth) {
    Optional<Matcher> start = accept(START);
    if (start.isEmpty()) {
      return scalar();
    }
    if (depth == DataType.DEPTH_MAX) {
      throw NestedTypes.tooDeep();
    }
    String kind = start.get().group(1);
    if (kind.equalsIgnoreCase("STRUCT")) {
      return struct(depth + 1);
    }
    expect('<');
    DataType first = type(depth + 1);
    DataType type;
    if (kind.equalsIgnoreCase("ARRAY")) {
      type = new ArrayType(first, nullable());
    } else {
      expect(',');
      type = new MapType(first, type(depth + 1), nullable());
    }
    expect('>');
    return type;
  }

  private StructType struct(int depth) {
    Optional<Integer> lastId = id();
    expect('<');
    List<Field> fields = new ArrayList<>();
    int id = 0;
    while (!accept('>')) {
      if (!fields.isEmpty()) {
        expect(',');
      }
      String name = accept(NAME).map(found -> found.group(1)).orElseGet(() -> quoted('`'));
      id = id().orElse(id + 1);
      accept(':');
      DataType type = type(depth);
      boolean nullable = nullable();
      fields.add(new Field(id, name, type, nullable, accept(COMMENT).map(found -> quoted('\''))));
    }
    return new StructType(fields, lastId.orElseGet(() -> highestId(fields)));
  }

  /** Passes the text up to the next delimiter to {@link DataType#parse}. */
  private DataType scalar() {
    int start = at;
    int parentheses = 0;
    for (; at < text.length() && at - start < SHOWN_CHARACTERS; at++) {
      char next = text.charAt(at);
      if (next == '(' || next == ')') {
        parentheses += next == '(' ? 1 : -1;
      } else if (next == '>' || next == '<' || (next == ',' && parentheses == 0)) {
        break;
      } else if (Character.isWhitespace(next)
          && (peek(NOT_NULL).isPresent() || peek(COMMENT).isPresent())) {
        break;
      }
    }
    return DataType.parse(text.substring(start, at).strip());
  }

  private boolean nullable() {
    return accept(NOT_NULL).isEmpty();
  }

  private Optional<Integer> id() {
    return accept(ID).map(found -> Integer.valueOf(found.group(1)));
  }

  private String quoted(char quote) {
    expect(quote);
    StringBuilder content = new StringBuilder();
    while (at < text.length()) {
      char next = text.charAt(at++);
      if (next == quote) {
        if (at == text.length() || text.charAt(at) != quote) {
          return content.toString();
        }
        at++;
      }
      content.append(next);
    }
    throw expected("a closing " + quote);
  }

  private Optional<Matcher> peek(Pattern pattern) {
    return Optional.of(pattern.matcher(text).region(at, text.length())).filter(Matcher::lookingAt);
  }

  private Optional<Matcher> accept(Pattern pattern) {
    Optional<Matcher> found = peek(pattern);
    found.ifPresent(matcher -> at = matcher.end());
    return found;
  }

  private boolean accept(char symbol) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
      at++;
    }
    boolean found = at < text.length() && text.charAt(at) == symbol;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(char symbol) {
    if (!accept(symbol)) {
      throw expected(String.valueOf(symbol));
    }
  }

  private SchemaException expected(String what) {
    return new SchemaException(
        "Invalid type: expected %s at position %d of %s"
            .formatted(what, at, text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS))));
  }
}
