package io.arrowraft.function.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.arrowraft.function.CallContext;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.function.pattern.LikePattern;
import io.arrowraft.table.Variant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One evaluation of {@code JSON_SEARCH}. */
public final class JsonSearch {
  private final CallContext context;
  private final LikePattern pattern;

  /** The steps from the root to the current node. */
  private final List<JsonPath.Step> location = new ArrayList<>();

  private final Set<String> found = new LinkedHashSet<>();

  private JsonSearch(CallContext context, LikePattern pattern) {
    this.context = context;
    this.pattern = pattern;
  }

  /** Returns the paths of one or all strings that match a LIKE pattern, below any of some paths. */
  @Scalar(value = "mysql.json_search", canFail = true)
  public static @Nullable Variant search(
      CallContext context,
      Variant document,
      Text mode,
      Text pattern,
      Text escape,
      List<JsonPath> paths) {
    boolean all = JsonExtraction.isAll(mode);
    int escapeCharacter = escape.isEmpty() ? '\\' : escape.codePointAt(0);
    JsonSearch search = new JsonSearch(context, LikePattern.withEscape(pattern, escapeCharacter));
    JsonNode root = JsonTrees.tree(context, document);
    paths.forEach(path -> search.visit(root, path));
    ArrayNode result = JsonTrees.NODES.arrayNode();
    search.found.forEach(result::add);
    return result.isEmpty()
        ? null
        : JsonTrees.variant(all && result.size() > 1 ? result : result.get(0));
  }

  private void visit(JsonNode node, JsonPath scope) {
    JsonPath.Step required =
        location.size() < scope.steps().size() ? scope.steps().get(location.size()) : null;
    context.charge(JsonTrees.BYTES_PER_NODE * (1 + node.size()));
    if (required == null
        && node.isTextual()
        && pattern.matches(context, Text.of(node.textValue()))) {
      String path = new JsonPath(location).toString();
      context.reserve(JsonTrees.BYTES_PER_NODE + (long) Character.BYTES * path.length());
      found.add(path);
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      if (required == null
          || required == JsonPath.Wildcard.ELEMENTS
          || (required instanceof JsonPath.Element element && element.in(node.size()) == i)) {
        visitChild(new JsonPath.Element(i), node.get(i), scope);
      }
    }
    for (String name : JsonTrees.names(node)) {
      JsonPath.Member member = new JsonPath.Member(name);
      if (required == null || required == JsonPath.Wildcard.MEMBERS || required.equals(member)) {
        visitChild(member, node.get(name), scope);
      }
    }
  }

  private void visitChild(JsonPath.Step step, JsonNode child, JsonPath scope) {
    location.add(step);
    visit(child, scope);
    location.remove(location.size() - 1);
  }
}
