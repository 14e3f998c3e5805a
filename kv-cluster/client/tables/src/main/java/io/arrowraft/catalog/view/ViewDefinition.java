package io.arrowraft.catalog.view;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A named query. The cluster stores it without interpreting it; a SQL engine expands it.
 *
 * @param query the text of the query, in Spark SQL
 * @param columns the view's columns, as the JSON form of Spark's {@code StructType}
 * @param queryColumns the names of the query's output columns from which the view's columns are
 *     taken; empty if the view follows the query's current output
 * @param schemaMode how the view adapts to changed tables, as in {@code WITH SCHEMA mode}
 * @param catalog the catalog in which unqualified names are resolved; empty for the cluster that
 *     stores the view, under whichever name a session knows it
 * @param namespace the namespace in which unqualified names are resolved; may have no parts
 * @param settings the SQL settings with which the query is analyzed
 * @param properties named metadata, including {@code comment}
 */
public record ViewDefinition(
    String query,
    String columns,
    List<String> queryColumns,
    Optional<String> schemaMode,
    Optional<String> catalog,
    List<String> namespace,
    Map<String, String> settings,
    Map<String, String> properties) {
  public ViewDefinition {
    Objects.requireNonNull(query, "query");
    Objects.requireNonNull(columns, "columns");
    queryColumns = List.copyOf(queryColumns);
    namespace = List.copyOf(namespace);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    properties = Collections.unmodifiableMap(new TreeMap<>(properties));
  }
}
