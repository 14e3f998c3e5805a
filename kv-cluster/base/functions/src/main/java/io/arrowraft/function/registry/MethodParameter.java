package io.arrowraft.function.registry;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Prepared;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType.Kind;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of a {@link Scalar} method that receives arguments.
 *
 * @param type the class of the parameter, or of the elements of a list
 * @param source the form in which an argument is read
 * @param conversion creates a prepared parameter from its source; null for any other parameter
 */
record MethodParameter(
    Class<?> type,
    List<Kind> kinds,
    boolean acceptsNull,
    boolean variadic,
    Representation source,
    @Nullable BiFunction<CallContext, Object, Object> conversion) {

  static MethodParameter of(Parameter declaration) {
    boolean variadic = declaration.getType() == List.class;
    AnnotatedType annotated =
        variadic
            ? ((AnnotatedParameterizedType) declaration.getAnnotatedType())
                .getAnnotatedActualTypeArguments()[0]
            : declaration.getAnnotatedType();
    Class<?> type = (Class<?>) annotated.getType();
    boolean acceptsNull =
        annotated.isAnnotationPresent(Nullable.class) || MethodType.methodType(type).hasWrappers();
    Optional<Representation> plain = Representation.of(type);
    Optional<Method> factory = plain.isPresent() ? Optional.empty() : factoryOf(type);
    Representation source =
        plain.or(() -> factory.flatMap(MethodParameter::sourceOf)).orElse(Representation.TEXT);
    return new MethodParameter(
        type,
        source.kindsOf(declaration),
        acceptsNull,
        variadic,
        source,
        plain.isPresent()
            ? null
            : factory.map(MethodParameter::calling).orElseGet(() -> byName(type)));
  }

  private static Optional<Method> factoryOf(Class<?> type) {
    return Arrays.stream(type.getMethods())
        .filter(method -> method.getName().equals("of") && sourceOf(method).isPresent())
        .min(Comparator.comparing(Method::toString));
  }

  /** Returns what a method converts, or empty if it is not the factory of a {@link Prepared}. */
  private static Optional<Representation> sourceOf(Method factory) {
    List<Class<?>> sources = new ArrayList<>(List.of(factory.getParameterTypes()));
    sources.remove(CallContext.class);
    return sources.equals(List.of(Text.class)) || sources.equals(List.of(byte[].class))
        ? Representation.of(sources.get(0))
        : Optional.empty();
  }

  private static BiFunction<CallContext, Object, Object> calling(Method factory) {
    return factory.getParameterCount() == 1
        ? (context, source) -> ScalarMethods.invoke(factory, source)
        : (context, source) -> ScalarMethods.invoke(factory, context, source);
  }

  private static BiFunction<CallContext, Object, Object> byName(Class<?> type) {
    if (!type.isEnum()) {
      throw new IllegalStateException(type + " cannot be a parameter: it has no factory 'of'");
    }
    Object[] constants = type.getEnumConstants();
    return (context, name) ->
        Arrays.stream(constants)
            .filter(constant -> ((Enum<?>) constant).name().equalsIgnoreCase(name.toString()))
            .findFirst()
            .orElseThrow(
                () ->
                    EvaluationError.INVALID_ARGUMENT.exception(
                        "The argument '%s' is not one of %s.",
                        ((Text) name).excerpt(), Arrays.toString(constants)));
  }
}
