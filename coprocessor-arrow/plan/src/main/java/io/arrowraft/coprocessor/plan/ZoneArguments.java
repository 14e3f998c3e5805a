package io.arrowraft.coprocessor.plan;

import io.arrowraft.function.registry.LibraryFunction;
import io.arrowraft.function.time.OptionalZone;
import io.arrowraft.function.time.Zone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adds the sender's rules to the time zones of an encoded plan: see {@link Zone#withRules}. */
final class ZoneArguments {
  private ZoneArguments() {}

  /** Returns the arguments of a call, with rules after the name of each constant time zone. */
  static List<Expression> withRules(Expression.Call call) {
    if (!(call.function() instanceof LibraryCallee callee)) {
      return call.arguments();
    }
    Optional<LibraryFunction> function = callee.resolve(call.arguments(), call.type());
    List<Expression> arguments = new ArrayList<>(call.arguments());
    for (int i = 0; function.isPresent() && i < arguments.size(); i++) {
      if (arguments.get(i) instanceof Expression.Literal literal
          && literal.value().orElse(null) instanceof String name
          && isZone(function.get(), i)) {
        arguments.set(i, Expression.Literal.of(literal.type(), Zone.withRules(name)));
      }
    }
    return arguments;
  }

  private static boolean isZone(LibraryFunction function, int argument) {
    return function.hasParameter(argument, Zone.class)
        || function.hasParameter(argument, OptionalZone.class);
  }
}
