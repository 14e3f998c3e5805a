package io.arrowraft.sql.expression.runtime;

import com.fasterxml.jackson.databind.JsonNode;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.types.variant.Variant;
import org.apache.spark.types.variant.VariantUtil;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** A path such as {@code $.a."b c"[0][last].*[*]}. Ranges and {@code **} are not supported. */
record MySqlJsonPath(List<Step> steps) {
  /** A step from a value to its members or elements. */
  sealed interface Step {}

  record Member(String name) implements Step {}

  /** An element of an array. Negative positions count from the end: -1 is the last element. */
  record Element(int position) implements Step {
    int in(int size) {
      return position < 0 ? size + position : position;
    }
  }

  record Wildcard(boolean elements) implements Step {}

  static MySqlJsonPath parse(UTF8String path) {
    String text = path.toString().strip();
    List<Step> steps = new ArrayList<>();
    try {
      int at = text.startsWith("$") ? 1 : -1;
      while (at > 0 && at < text.length()) {
        at =
            switch (text.charAt(at)) {
              case '.' -> member(text, at + 1, steps);
              case '[' -> element(text, at + 1, steps);
              default -> -1;
            };
      }
      if (at == text.length()) {
        return new MySqlJsonPath(steps);
      }
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException malformed) {
      throw invalid(path);
    }
    throw invalid(path);
  }

  private static SqlException invalid(UTF8String path) {
    return SqlError.INVALID_JSON_PATH.exception(
        "'%s' is not a supported JSON path. Use the form $.name.\"other name\"[0].",
        MySqlStrings.excerpt(path));
  }

  /** Parses a path that selects at most one value. */
  static MySqlJsonPath parseSingle(UTF8String text) {
    MySqlJsonPath path = parse(text);
    if (path.hasWildcard()) {
      throw SqlError.INVALID_JSON_PATH.exception(
          "The JSON path '%s' may not contain * here.", text);
    }
    return path;
  }

  /** Adds the step that starts at a position, and returns its end, or -1 if it is invalid. */
  private static int member(String text, int start, List<Step> steps) throws IOException {
    int end = start;
    if (text.charAt(start) == '*') {
      steps.add(new Wildcard(false));
      return start + 1;
    } else if (text.charAt(start) == '"') {
      for (end++; text.charAt(end) != '"'; ) {
        end += text.charAt(end) == '\\' ? 2 : 1;
      }
      steps.add(new Member(JsonTrees.tree(JsonTrees.parse(text.substring(start, ++end))).asText()));
      return end;
    }
    while (end < text.length() && Character.isJavaIdentifierPart(text.charAt(end))) {
      end++;
    }
    steps.add(new Member(text.substring(start, end)));
    return end > start ? end : -1;
  }

  private static int element(String text, int start, List<Step> steps) {
    int end = text.indexOf(']', start);
    String content = text.substring(start, end).replace(" ", "");
    if (content.equals("*")) {
      steps.add(new Wildcard(true));
    } else if (content.equals("last") || content.startsWith("last-")) {
      steps.add(new Element(content.equals("last") ? -1 : -1 - natural(content.substring(5))));
    } else {
      steps.add(new Element(natural(content)));
    }
    return end + 1;
  }

  private static int natural(String digits) {
    return Integer.parseInt("+" + digits);
  }

  boolean hasWildcard() {
    return steps.stream().anyMatch(Wildcard.class::isInstance);
  }

  Step last() {
    return steps.get(steps.size() - 1);
  }

  MySqlJsonPath parent() {
    return new MySqlJsonPath(steps.subList(0, steps.size() - 1));
  }

  /** Returns the selected values, which are parts of the document and not copies. */
  List<Variant> select(VariantVal document) {
    List<Variant> values = List.of(new Variant(document.getValue(), document.getMetadata()));
    for (Step step : steps) {
      values = values.stream().flatMap(value -> children(value, step)).toList();
    }
    return values;
  }

  private static Stream<Variant> children(Variant value, Step step) {
    boolean isArray = value.getType() == VariantUtil.Type.ARRAY;
    if (step instanceof Element element) {
      // Any other value counts as an array of itself.
      return isArray
          ? Stream.ofNullable(value.getElementAtIndex(element.in(value.arraySize())))
          : Stream.ofNullable(element.in(1) == 0 ? value : null);
    } else if (step instanceof Wildcard wildcard && wildcard.elements()) {
      return IntStream.range(0, isArray ? value.arraySize() : 0).mapToObj(value::getElementAtIndex);
    } else if (value.getType() != VariantUtil.Type.OBJECT) {
      return Stream.empty();
    } else if (step instanceof Member member) {
      return Stream.ofNullable(value.getFieldByKey(member.name()));
    }
    return IntStream.range(0, value.objectSize())
        .mapToObj(value::getFieldAtIndex)
        .sorted(Comparator.comparing(field -> field.key, JsonTrees.NAME_ORDER))
        .map(field -> field.value);
  }

  /** Returns the node that a path without wildcards selects, or a missing node. */
  JsonNode find(JsonNode document) {
    JsonNode node = document;
    for (Step step : steps) {
      if (step instanceof Member member) {
        node = node.path(member.name());
      } else if (step instanceof Element element && (node.isArray() || element.in(1) != 0)) {
        node = node.path(element.in(node.size()));
      }
    }
    return node;
  }
}
