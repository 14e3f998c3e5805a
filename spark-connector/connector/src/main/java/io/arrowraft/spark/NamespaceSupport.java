package io.arrowraft.spark;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.extensions.cache.Uncache;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.analysis.NamespaceAlreadyExistsException;
import org.apache.spark.sql.catalyst.analysis.NoSuchFunctionException;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NonEmptyNamespaceException;
import org.apache.spark.sql.connector.catalog.FunctionCatalog;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.NamespaceChange;
import org.apache.spark.sql.connector.catalog.SupportsNamespaces;
import org.apache.spark.sql.connector.catalog.functions.UnboundFunction;

/** Implements the namespace and function methods of the catalog. Namespaces have a single level. */
interface NamespaceSupport extends ConnectorCatalog, SupportsNamespaces, FunctionCatalog {
  @Override
  default String[][] listNamespaces() {
    return names().cluster().namespaces().stream()
        .map(namespace -> new String[] {namespace})
        .toArray(String[][]::new);
  }

  @Override
  default String[][] listNamespaces(String[] parent) throws NoSuchNamespaceException {
    if (parent.length == 0) {
      return listNamespaces();
    }
    if (!namespaceExists(parent)) {
      throw new NoSuchNamespaceException(parent);
    }
    return new String[0][];
  }

  @Override
  default boolean namespaceExists(String[] namespace) {
    return names().namespace(namespace).isPresent();
  }

  @Override
  default Map<String, String> loadNamespaceMetadata(String[] namespace)
      throws NoSuchNamespaceException {
    return names().cluster().namespace(existing(namespace));
  }

  private String existing(String[] namespace) throws NoSuchNamespaceException {
    return names().existingNamespace(namespace);
  }

  @Override
  default void createNamespace(String[] namespace, Map<String, String> metadata)
      throws NamespaceAlreadyExistsException {
    if (namespace.length != 1) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Cannot create namespace "
              + String.join(".", namespace)
              + ": nested namespaces are not supported.");
    }
    metadata.keySet().stream().sorted().forEach(TableProperties::requireSupported);
    if (!names().cluster().catalog().createNamespace(namespace[0], metadata)) {
      throw new NamespaceAlreadyExistsException(namespace);
    }
  }

  @Override
  default void alterNamespace(String[] namespace, NamespaceChange... changes)
      throws NoSuchNamespaceException {
    Map<String, Optional<String>> properties = new TreeMap<>();
    for (NamespaceChange change : changes) {
      if (change instanceof NamespaceChange.SetProperty set) {
        TableProperties.requireSupported(set.property());
        properties.put(set.property(), Optional.of(set.value()));
      } else {
        properties.put(((NamespaceChange.RemoveProperty) change).property(), Optional.empty());
      }
    }
    names().cluster().catalog().alterNamespace(existing(namespace), properties);
  }

  @Override
  default boolean dropNamespace(String[] namespace, boolean cascade)
      throws NoSuchNamespaceException, NonEmptyNamespaceException {
    String dropped = existing(namespace);
    List<TableName> tables = new ArrayList<>(names().cluster().tables(dropped));
    tables.addAll(names().cluster().views(dropped));
    if (!cascade && !tables.isEmpty()) {
      throw new NonEmptyNamespaceException(namespace);
    }
    tables.forEach(table -> Uncache.table(name(), table));
    names().cluster().catalog().dropNamespace(dropped, cascade);
    return true;
  }

  /** Returns no functions. Spark requires this method even to list its built-in functions. */
  @Override
  default Identifier[] listFunctions(String[] namespace) {
    return new Identifier[0];
  }

  @Override
  default UnboundFunction loadFunction(Identifier identifier) throws NoSuchFunctionException {
    throw new NoSuchFunctionException(identifier);
  }
}
