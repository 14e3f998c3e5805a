package io.arrowraft.spark.planner.pushdown;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Strategy$;
import org.apache.spark.sql.internal.connector.SupportsPushDownCatalystFilters;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.OptionConverters;

/**
 * Filter pushdown that leaves the remaining conjuncts in their order, as a file source does. With
 * {@code SupportsPushDownV2Filters}, Spark moves the conjuncts that it cannot translate behind all
 * others. In {@code s RLIKE '^[0-9]+$' AND CAST(s AS INT) > 1}, the cast would then run before its
 * guard.
 */
public interface OrderedPushDown extends SupportsPushDownCatalystFilters {
  /** Pushes down predicates, and returns the predicates that Spark must still evaluate. */
  Predicate[] pushPredicates(Predicate[] predicates);

  @Override
  default Seq<Expression> pushFilters(Seq<Expression> filters) {
    List<Expression> conjuncts = CollectionConverters.asJava(filters);
    List<Optional<Predicate>> translated =
        conjuncts.stream()
            .map(
                each ->
                    OptionConverters.toJava(DataSourceV2Strategy$.MODULE$.translateFilterV2(each)))
            .toList();
    List<Predicate> residual =
        List.of(
            pushPredicates(
                translated.stream().flatMap(Optional::stream).toArray(Predicate[]::new)));
    return CollectionConverters.asScala(
            IntStream.range(0, conjuncts.size())
                .filter(at -> translated.get(at).map(residual::contains).orElse(true))
                .mapToObj(conjuncts::get)
                .toList())
        .toSeq();
  }
}
