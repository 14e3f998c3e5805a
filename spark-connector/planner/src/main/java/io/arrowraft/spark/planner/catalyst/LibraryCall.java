package io.arrowraft.spark.planner.catalyst;

import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.registry.FunctionLibrary;
import io.arrowraft.function.registry.LibraryFunction;
import io.arrowraft.function.value.ValueCall;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.types.DataType;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * A call of a function of the {@link FunctionLibrary} in a Catalyst tree. The stores have the same
 * library, so every deterministic call can be pushed down. Thread-safe, because sessions share
 * cached plans.
 */
public class LibraryCall extends Expression implements Serializable {
  private static final long serialVersionUID = 1;

  private final String name;

  @SuppressWarnings("serial") // Spark's types are serializable.
  private final DataType type;

  @SuppressWarnings("serial") // So are its expressions and their lists.
  private final Seq<Expression> children;

  /** Created on first use, when the types of the arguments are known. */
  private transient volatile @Nullable Binding binding;

  private static final class Binding {
    final Expression[] arguments;
    final CallSignature signature;
    final boolean[] propagatesNull;
    final int variantGrowth;

    /** A thread takes the prepared call for one row. A concurrent one prepares another. */
    final AtomicReference<@Nullable ValueCall> idle = new AtomicReference<>();

    Binding(LibraryCall call) {
      arguments = call.arguments().toArray(Expression[]::new);
      signature =
          new CallSignature(
              Arrays.stream(arguments)
                  .map(argument -> LibraryValues.typeOf(argument.dataType()))
                  .toList(),
              Arrays.stream(arguments).map(Binding::constant).toList(),
              LibraryValues.typeOf(call.type));
      // An untyped NULL matches no overload, and makes the result NULL.
      Optional<LibraryFunction> function = FunctionLibrary.resolve(call.name, signature);
      variantGrowth = function.map(LibraryFunction::variantGrowth).orElse(0);
      propagatesNull = new boolean[arguments.length];
      for (int i = 0; i < arguments.length; i++) {
        propagatesNull[i] = function.isEmpty() || function.get().propagatesNull(i);
      }
    }

    private static Optional<Object> constant(Expression argument) {
      return argument instanceof Literal literal
          ? Optional.ofNullable(literal.value()).map(LibraryValues::constant)
          : Optional.empty();
    }
  }

  /** Creates a call. Catalyst also calls this constructor, to copy a node. */
  public LibraryCall(String name, DataType type, Seq<Expression> children) {
    if (!FunctionLibrary.contains(name)) {
      throw new IllegalArgumentException("The library has no function " + name);
    }
    this.name = name;
    this.type = type;
    this.children = children;
  }

  public static LibraryCall of(String name, DataType type, List<Expression> arguments) {
    return new LibraryCall(name, type, Trees.seq(arguments));
  }

  public static boolean isCall(Expression node, String name) {
    return node instanceof LibraryCall call && call.name.equals(name);
  }

  /** Returns the function's name in the library, such as {@code mysql.to_days}. */
  public final String name() {
    return name;
  }

  public final List<Expression> arguments() {
    return Trees.list(children);
  }

  /** Returns a call of the same function with other arguments. */
  public LibraryCall withArguments(List<Expression> arguments) {
    return of(name, type, arguments);
  }

  /** Formats the call for {@code EXPLAIN}, given the SQL of its arguments. */
  final String toSql(List<String> arguments) {
    // Only a call with an untyped NULL matches no overload.
    return FunctionLibrary.resolve(name, binding().signature)
        .map(function -> function.toSql(arguments))
        .orElse("NULL");
  }

  private Binding binding() {
    Binding known = binding;
    if (known == null) {
      known = new Binding(this);
      binding = known;
    }
    return known;
  }

  @Override
  public final @Nullable Object eval(InternalRow input) {
    Binding bound = binding();
    Object[] values = new Object[bound.arguments.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = bound.arguments[i].eval(input);
      if (values[i] == null && bound.propagatesNull[i]) {
        return null;
      }
    }
    return call(values);
  }

  @Override
  public final ExprCode doGenCode(CodegenContext context, ExprCode result) {
    return BoxedCode.ofCall(this, i -> binding().propagatesNull[i], context, result);
  }

  /** Applies the function to Catalyst's values, and overwrites them. Generated code calls this. */
  public @Nullable Object call(Object[] values) {
    return callIn(CallEnvironment.DETACHED, values);
  }

  /** Like {@link #call}, with the limits of an environment. */
  protected final @Nullable Object callIn(CallEnvironment environment, Object[] values) {
    Binding bound = binding();
    for (int i = 0; i < values.length; i++) {
      Optional<Object> constant = bound.signature.constants().get(i);
      if (values[i] != null) {
        values[i] = constant.isPresent() ? constant.get() : LibraryValues.fromCatalyst(values[i]);
      }
    }
    ValueCall idle = bound.idle.getAndSet(null);
    ValueCall prepared = idle == null ? ValueCall.of(name, bound.signature) : idle;
    Object result = prepared.evaluate(environment, values);
    bound.idle.lazySet(prepared);
    return result == null ? null : LibraryValues.toCatalyst(result, bound.signature.resultType());
  }

  /** Returns the heap bytes of the state that is kept between rows, such as a compiled pattern. */
  protected final long preparedBytes() {
    ValueCall prepared = binding().idle.get();
    return prepared == null ? 0 : prepared.preparedBytes();
  }

  protected final int variantGrowth() {
    return binding().variantGrowth;
  }

  protected final void discardPrepared() {
    binding().idle.set(null);
  }

  @Override
  public final DataType dataType() {
    return type;
  }

  @Override
  public final boolean nullable() {
    return true;
  }

  @Override
  public final boolean nullIntolerant() {
    return childrenResolved()
        && IntStream.range(0, children.size()).allMatch(i -> binding().propagatesNull[i]);
  }

  @Override
  public final boolean deterministic() {
    return FunctionLibrary.overloads(name).get(0).deterministic() && super.deterministic();
  }

  @Override
  public final boolean foldable() {
    return deterministic() && children.forall(Expression::foldable);
  }

  @Override
  public final Seq<Expression> children() {
    return children;
  }

  @Override
  public final Expression withNewChildrenInternal(IndexedSeq<Expression> arguments) {
    return withArguments(Trees.list(arguments));
  }

  @Override
  public final int productArity() {
    return 3;
  }

  @Override
  public final Object productElement(int index) {
    return List.of(name, type, children).get(index);
  }

  @Override
  public final boolean canEqual(Object other) {
    return other instanceof LibraryCall;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof LibraryCall that
        && name.equals(that.name)
        && type.equals(that.type)
        && children.equals(that.children);
  }

  @Override
  public final int hashCode() {
    return Objects.hash(name, children);
  }

  @Override
  public final String prettyName() {
    return FunctionLibrary.sqlName(name).toLowerCase(Locale.ROOT);
  }

  @Override
  public final String toString() {
    return children.mkString(prettyName() + "(", ", ", ")");
  }
}
