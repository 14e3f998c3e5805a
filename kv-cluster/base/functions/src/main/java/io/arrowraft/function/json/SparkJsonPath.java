package io.arrowraft.function.json;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.Text;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPath;
import io.arrowraft.table.variant.VariantReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path of {@code get_json_object} without wildcards: {@code $}, followed by {@code .name}, {@code
 * ['name']} and {@code [index]} steps.
 */
public record SparkJsonPath(String text, List<JsonPath.Step> steps) implements Prepared {
  /** Excludes what Spark's parser treats specially in some version: leading spaces, * and ?. */
  private static final Pattern STEP =
      Pattern.compile(
          "\\.(?![*\\s])(?<name>[^.\\[]++)|\\['(?![*\\s])(?<quoted>[^'?]++)']|\\[(?<index>\\d{1,9})]");

  /** The path that selects the whole document. */
  public static final SparkJsonPath ROOT = new SparkJsonPath("$", List.of());

  /**
   * Parses a path, and fails with {@link EvaluationError#INVALID_JSON_PATH} if it is unsupported.
   */
  public static SparkJsonPath of(Text path) {
    String text = path.toString();
    if (!text.startsWith("$") || text.length() > VariantPath.LENGTH_MAX) {
      throw unsupported(path);
    }
    List<JsonPath.Step> steps = new ArrayList<>();
    Matcher step = STEP.matcher(text);
    for (int at = 1; at < text.length(); at = step.end()) {
      if (!step.region(at, text.length()).lookingAt()) {
        throw unsupported(path);
      }
      steps.add(
          step.group("index") != null
              ? new JsonPath.Element(Integer.parseInt(step.group("index")))
              : new JsonPath.Member(step.group(step.group("name") != null ? "name" : "quoted")));
    }
    return new SparkJsonPath(text, List.copyOf(steps));
  }

  private static EvaluationException unsupported(Text path) {
    return EvaluationError.INVALID_JSON_PATH.exception(
        "The JSON path '%s' does not consist of names and indexes alone.", path.excerpt());
  }

  /**
   * Returns the position in a variant of the value that Spark would find in its text, or {@link
   * VariantReader#MISSING}. A member that is null counts as missing, unlike an element.
   */
  public int find(VariantReader reader, int from) {
    int at = from;
    for (int i = 0; i < steps.size(); i++) {
      boolean member = steps.get(i) instanceof JsonPath.Member;
      if (!member && reader.kind(at) != VariantKind.ARRAY) {
        return VariantReader.MISSING;
      }
      at = JsonPath.child(reader, at, steps.get(i));
      if (at == VariantReader.MISSING || (member && reader.kind(at) == VariantKind.NULL)) {
        return VariantReader.MISSING;
      }
    }
    return at;
  }

  @Override
  public long retainedBytes() {
    return JsonPath.STEP_BYTES * steps.size();
  }

  @Override
  public String toString() {
    return text;
  }
}
