package io.arrowraft.function.registry;

import static java.lang.invoke.MethodType.methodType;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.RowFunction.Arguments;
import io.arrowraft.function.RowFunction.Result;
import io.arrowraft.function.Scalar;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Composes the method handle that evaluates a {@link Scalar} method for one row. The JIT compiler
 * inlines its parts, and primitive values are not boxed. For {@code long f(int a, Text b)} it does:
 *
 * <pre>
 * (result, arguments, readers) ->
 *     result.set(f((int) arguments.number(0), (Text) readers[1].read(arguments)))
 * </pre>
 */
final class MethodInvokers {
  private static final MethodType INVOKER =
      methodType(void.class, Result.class, Arguments.class, ArgumentReader[].class);

  private MethodInvokers() {}

  static MethodHandle of(Method method) {
    try {
      MethodHandle call = MethodHandles.lookup().unreflect(method);
      Class<?>[] parameters = method.getParameterTypes();
      // Append the invoker's parameters, and compute each of the method's own from them.
      call =
          MethodHandles.dropArguments(
              call, parameters.length, Arguments.class, ArgumentReader[].class);
      int first = parameters.length > 0 && parameters[0] == CallContext.class ? 1 : 0;
      for (int i = parameters.length - 1; i >= 0; i--) {
        call = MethodHandles.foldArguments(call, i, reader(parameters[i], i - first));
      }
      call = MethodHandles.collectArguments(writer(method.getReturnType()), 2, call);
      return MethodHandles.permuteArguments(call, INVOKER, 0, 1, 1, 2);
    } catch (ReflectiveOperationException failure) {
      throw new IllegalStateException(method + " is not public", failure);
    }
  }

  /** Returns a handle that takes the arguments, and optionally their readers. */
  private static MethodHandle reader(Class<?> type, int position)
      throws ReflectiveOperationException {
    MethodHandle reader;
    if (type == CallContext.class) {
      reader = MethodHandles.identity(Arguments.class);
    } else if (type.isPrimitive()) {
      String accessor = widest(type) == long.class ? "number" : "floating";
      MethodHandle get =
          MethodHandles.lookup()
              .findVirtual(Arguments.class, accessor, methodType(widest(type), int.class));
      reader = MethodHandles.insertArguments(get, 1, position);
    } else {
      MethodType reads =
          methodType(Object.class, int.class, Arguments.class, ArgumentReader[].class);
      reader =
          MethodHandles.insertArguments(
              own(type == List.class ? "readRest" : "read", reads), 0, position);
    }
    return MethodHandles.explicitCastArguments(reader, reader.type().changeReturnType(type));
  }

  /** Returns a handle that takes the result, the arguments and the returned value. */
  private static MethodHandle writer(Class<?> type) throws ReflectiveOperationException {
    MethodHandle writer;
    if (type.isPrimitive()) {
      MethodHandle set =
          MethodHandles.lookup()
              .findVirtual(Result.class, "set", methodType(void.class, widest(type)));
      writer = MethodHandles.dropArguments(set, 1, Arguments.class);
    } else {
      MethodType writes =
          methodType(void.class, Representation.class, Result.class, Arguments.class, Object.class);
      writer = own("write", writes).bindTo(Representation.of(type).orElseThrow());
    }
    return MethodHandles.explicitCastArguments(writer, writer.type().changeParameterType(2, type));
  }

  private static Class<?> widest(Class<?> primitive) {
    return primitive == float.class || primitive == double.class ? double.class : long.class;
  }

  private static MethodHandle own(String name, MethodType type)
      throws ReflectiveOperationException {
    return MethodHandles.lookup().findStatic(MethodInvokers.class, name, type);
  }

  static @Nullable Object read(int position, Arguments arguments, ArgumentReader[] readers) {
    return readers[position].read(arguments);
  }

  static Object readRest(int first, Arguments arguments, ArgumentReader[] readers) {
    List<@Nullable Object> values = new ArrayList<>(readers.length - first);
    for (int i = first; i < readers.length; i++) {
      values.add(readers[i].read(arguments));
      // Callers account for prepared values afterwards, which is too late for thousands of them.
      arguments.reserve(readers[i].retainedBytes());
    }
    return values;
  }

  static void write(
      Representation representation, Result result, Arguments arguments, @Nullable Object value) {
    if (value == null) {
      result.setNull();
    } else {
      representation.write(value, arguments.resultType(), result);
    }
  }
}
