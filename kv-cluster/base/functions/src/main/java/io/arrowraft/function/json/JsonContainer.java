package io.arrowraft.function.json;

import io.arrowraft.table.Variant;
import io.arrowraft.table.variant.VariantReader;
import io.arrowraft.table.variant.VariantWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds an array or an object from copies of values in other documents. */
final class JsonContainer {
  /** The heap bytes for each value until the container is built, in addition to its copy. */
  static final long BYTES_PER_VALUE = 64;

  private static final int CHILD_DEPTH = 2;

  private record Value(VariantReader document, int at) {}

  private final boolean isObject;
  private final List<Value> elements = new ArrayList<>();
  private final Map<String, Value> members = new TreeMap<>();

  private JsonContainer(boolean isObject) {
    this.isObject = isObject;
  }

  static JsonContainer array() {
    return new JsonContainer(/* isObject= */ false);
  }

  static JsonContainer object() {
    return new JsonContainer(/* isObject= */ true);
  }

  boolean isEmpty() {
    return elements.isEmpty() && members.isEmpty();
  }

  /** Appends an element to an array. */
  void add(VariantReader document, int at) {
    elements.add(new Value(document, at));
  }

  /** Adds a member to an object, or replaces the one with that name. */
  void put(String name, VariantReader document, int at) {
    members.put(name, new Value(document, at));
  }

  Variant build() {
    return JsonConstructors.write(
        out -> {
          List<VariantWriter.Child> children = new ArrayList<>();
          elements.forEach(value -> children.add(append(0, value, out)));
          members.forEach((name, value) -> children.add(append(out.nameId(name), value, out)));
          out.container(isObject, 0, children);
        });
  }

  private static VariantWriter.Child append(int nameId, Value value, VariantWriter out) {
    VariantWriter.Child child = new VariantWriter.Child(nameId, out.length());
    out.copy(value.document(), value.at(), CHILD_DEPTH);
    return child;
  }
}
