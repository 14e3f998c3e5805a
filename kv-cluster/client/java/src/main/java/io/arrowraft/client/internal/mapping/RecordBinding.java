package io.arrowraft.client.internal.mapping;

import io.arrowraft.client.data.ColumnName;
import io.arrowraft.table.DataType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Binds the components of a record class to the columns of a table or the fields of a struct. */
final class RecordBinding {
  /** A column or a field. */
  record Target(String name, DataType type) {}

  /**
   * A bound component.
   *
   * @param name the name of its target
   * @param target the position of its target
   */
  record Component(String name, int target, Method accessor, Converter converter) {
    boolean isPrimitive() {
      return accessor.getReturnType().isPrimitive();
    }
  }

  private final Constructor<?> constructor;
  private final List<Component> components = new ArrayList<>();

  /**
   * Creates a binding, which is usable only if it adds no problems.
   *
   * @param path the path of the record in the row's record, with a trailing dot unless it is empty
   * @param problems receives one sentence for each mismatch
   */
  RecordBinding(Class<?> type, List<Target> targets, String path, List<String> problems) {
    RecordComponent[] declared = type.getRecordComponents();
    try {
      this.constructor =
          type.getDeclaredConstructor(
              Arrays.stream(declared).map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException impossible) {
      throw new IllegalStateException(type + " has no canonical constructor", impossible);
    }
    if (!constructor.trySetAccessible()) {
      problems.add(
          "%s is not accessible. Open its package in module-info.java.".formatted(type.getName()));
      return;
    }
    for (RecordComponent component : declared) {
      bind(component, targets, path + component.getName(), problems);
    }
  }

  private void bind(
      RecordComponent component, List<Target> targets, String path, List<String> problems) {
    ColumnName explicit = component.getAnnotation(ColumnName.class);
    String wanted = explicit == null ? component.getName() : explicit.value();
    int[] found = positions(targets, wanted::equalsIgnoreCase);
    if (found.length == 0 && explicit == null) {
      found = positions(targets, name -> plain(name).equalsIgnoreCase(plain(wanted)));
    }
    if (found.length != 1) {
      problems.add(
          "%s: %s the name %s in %s. Rename the component, or annotate it with @ColumnName."
              .formatted(
                  path,
                  found.length == 0 ? "nothing matches" : "more than one name matches",
                  wanted,
                  targets.stream().map(Target::name).toList()));
      return;
    }
    Target target = targets.get(found[0]);
    if (components.stream().anyMatch(other -> other.name().equals(target.name()))) {
      problems.add("%s: another component already maps to %s.".formatted(path, target.name()));
    }
    Method accessor = component.getAccessor();
    accessor.setAccessible(true);
    Converter converter = Converters.of(component.getGenericType(), target.type(), path, problems);
    components.add(new Component(target.name(), found[0], accessor, converter));
  }

  private static int[] positions(List<Target> targets, Predicate<String> matches) {
    return IntStream.range(0, targets.size())
        .filter(i -> matches.test(targets.get(i).name()))
        .toArray();
  }

  private static String plain(String name) {
    return name.replace("_", "");
  }

  List<Component> components() {
    return components;
  }

  boolean omitsNestedFields() {
    return components.stream().anyMatch(component -> component.converter().omitsFields());
  }

  /** Creates a record from the stored value of each component. */
  Object create(Function<Component, Object> stored) {
    Object[] arguments = new Object[components.size()];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = components.get(i).converter().read(stored.apply(components.get(i)));
    }
    try {
      return constructor.newInstance(arguments);
    } catch (ReflectiveOperationException failure) {
      throw unchecked(failure);
    }
  }

  /** Returns the value to store for each component. */
  Object[] values(Object record) {
    Object[] values = new Object[components.size()];
    try {
      for (int i = 0; i < values.length; i++) {
        Component component = components.get(i);
        values[i] = component.converter().write(component.accessor().invoke(record));
      }
    } catch (ReflectiveOperationException failure) {
      throw unchecked(failure);
    }
    return values;
  }

  /** Returns the exception that the record's own code threw. */
  private static RuntimeException unchecked(ReflectiveOperationException failure) {
    Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
  }
}
