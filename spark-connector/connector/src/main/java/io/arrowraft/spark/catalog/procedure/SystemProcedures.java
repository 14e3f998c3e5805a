package io.arrowraft.spark.catalog.procedure;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.error.TikvException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.procedures.UnboundProcedure;

/** The stored procedures in a catalog's {@code system} namespace. */
public final class SystemProcedures {
  private static final String NAMESPACE = "system";

  private final List<UnboundProcedure> all = new ArrayList<>();

  /**
   * Creates the procedures.
   *
   * @param tables looks up a table by name
   */
  public SystemProcedures(Function<String, TikvTable> tables, TikvCluster cluster) {
    all.addAll(IndexProcedure.all(tables::apply));
    all.addAll(StatisticsProcedure.all(tables::apply));
    all.add(new WarmProcedure(tables::apply));
    all.add(new RestoreTableProcedure(cluster));
  }

  /** Lists the procedures of a namespace, or all procedures if the namespace is empty. */
  public Identifier[] list(String[] namespace) {
    return in(namespace)
        .map(each -> Identifier.of(new String[] {NAMESPACE}, each.name()))
        .toArray(Identifier[]::new);
  }

  public UnboundProcedure named(Identifier requested) {
    return in(requested.namespace())
        .filter(each -> each.name().equalsIgnoreCase(requested.name()))
        .findFirst()
        .orElseThrow(
            () ->
                TikvException.of(
                    TikvException.Code.INVALID_REQUEST,
                    "Procedure %s does not exist. Available procedures in namespace %s: %s."
                        .formatted(
                            requested,
                            NAMESPACE,
                            all.stream().map(UnboundProcedure::name).toList())));
  }

  private Stream<UnboundProcedure> in(String[] namespace) {
    return namespace.length == 0 || String.join(".", namespace).equalsIgnoreCase(NAMESPACE)
        ? all.stream()
        : Stream.empty();
  }
}
