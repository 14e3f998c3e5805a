package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.expressions.filter.Predicate;

/**
 * The filters of a scan, split into those that the stores evaluate and those that Spark evaluates.
 *
 * @param pushed predicates that the stores evaluate exactly, in their original order
 * @param residual predicates that Spark evaluates after the scan
 * @param late conditions that Spark did not offer and that the connector's optimizer rule pushed
 *     down
 */
public record TikvFilters(List<Pushed> pushed, List<Predicate> residual, List<Expression> late) {
  public TikvFilters {
    pushed = List.copyOf(pushed);
    residual = List.copyOf(residual);
    late = List.copyOf(late);
  }

  /** A Spark predicate and the conjuncts of its translation. */
  public record Pushed(Predicate predicate, List<Expression> conditions) {}

  public static TikvFilters none() {
    return new TikvFilters(List.of(), List.of(), List.of());
  }

  public static TikvFilters of(Predicate[] predicates, TikvExpressions expressions) {
    List<Pushed> pushed = new ArrayList<>();
    List<Predicate> residual = new ArrayList<>();
    for (Predicate predicate : predicates) {
      // Stores evaluate conditions in any order, so one must not rely on another to guard against
      // errors.
      Optional<Expression> condition =
          NotPushableException.attempt(
                  () -> expressions.calls().requireInfallible(expressions.translate(predicate)))
              .filter(translated -> translated.type().kind() == DataType.Kind.BOOLEAN);
      if (condition.isPresent()) {
        pushed.add(new Pushed(predicate, UnwrappedConditions.of(condition.get())));
      } else {
        residual.add(predicate);
      }
    }
    return new TikvFilters(pushed, residual, List.of());
  }

  /** Returns a copy in which only the given predicates are pushed. */
  public TikvFilters pushingOnly(List<Pushed> some) {
    Stream<Predicate> declined =
        pushed.stream().filter(each -> !some.contains(each)).map(Pushed::predicate);
    List<Predicate> rest = Stream.concat(declined, residual.stream()).toList();
    return new TikvFilters(some, rest, late);
  }

  /**
   * Returns a copy with an additional condition that the connector's optimizer rule pushed down.
   */
  public TikvFilters and(Expression condition) {
    List<Expression> present = conditions();
    Stream<Expression> added =
        UnwrappedConditions.of(condition).stream().filter(each -> !present.contains(each));
    return new TikvFilters(pushed, residual, Stream.concat(late.stream(), added).toList());
  }

  public List<Expression> conditions() {
    return Stream.concat(pushed.stream().flatMap(each -> each.conditions().stream()), late.stream())
        .distinct()
        .toList();
  }

  public Predicate[] pushedPredicates() {
    return pushed.stream().map(Pushed::predicate).toArray(Predicate[]::new);
  }
}
