package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.objects.StaticInvoke;

/**
 * Maps the Catalyst nodes that Spark does not translate to connector expressions, or translates
 * without their time zone or mode, to calls of the function library. Each family of functions adds
 * its own nodes.
 */
final class NodeTranslations {
  static final NodeTranslations ALL = ofAllFamilies();

  /** The translations by {@link #keyOf}. */
  private final Map<Object, Translation<Object>> translations = new HashMap<>();

  /** Translates a node, or throws {@code NotPushableException}. */
  @FunctionalInterface
  interface Translation<N> {
    Expression apply(N node, CatalystExpressions translator);
  }

  private record StaticMethod(Class<?> owner, String name) {}

  private NodeTranslations() {}

  private static NodeTranslations ofAllFamilies() {
    NodeTranslations all = new NodeTranslations();
    VariantNodes.addTo(all);
    TextNodes.addTo(all);
    NumberNodes.addTo(all);
    TimeNodes.addTo(all);
    return all;
  }

  /** Maps a node to the function that has the same arguments and result type. */
  void add(
      Class<? extends org.apache.spark.sql.catalyst.expressions.Expression> node, String function) {
    add(node, (call, translator) -> translator.call(function, call));
  }

  /** Maps the nodes of exactly one class. */
  <N> void add(Class<N> node, Translation<N> translation) {
    translations.put(node, (call, translator) -> translation.apply(node.cast(call), translator));
  }

  /** Maps a function that Spark's optimizer replaces with the call of a static method. */
  void add(Class<?> owner, String method, Translation<StaticInvoke> translation) {
    translations.put(
        new StaticMethod(owner, method),
        (call, translator) -> translation.apply((StaticInvoke) call, translator));
  }

  Optional<Expression> translate(
      org.apache.spark.sql.catalyst.expressions.Expression node, CatalystExpressions translator) {
    return Optional.ofNullable(translations.get(keyOf(node)))
        .map(translation -> translation.apply(node, translator));
  }

  private static Object keyOf(org.apache.spark.sql.catalyst.expressions.Expression node) {
    return node instanceof StaticInvoke call
        ? new StaticMethod(call.staticObject(), call.functionName())
        : node.getClass();
  }
}
