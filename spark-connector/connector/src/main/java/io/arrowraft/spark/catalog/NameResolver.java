package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.spark.cluster.ClusterCatalog;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.connector.catalog.Identifier;

/**
 * Maps the identifiers of a statement to the names that the cluster stores. Unless {@code
 * spark.sql.caseSensitive} is set, a name without an exact match refers to the only name that
 * differs from it in case.
 *
 * @param catalog the name of the catalog in the session
 * @param timestamp the timestamp at which tables and views are looked up; empty for the present
 */
public record NameResolver(String catalog, TikvCluster cluster, OptionalLong timestamp) {

  private static Optional<TableName> parse(Identifier identifier) {
    if (identifier.namespace().length != 1) {
      return Optional.empty();
    }
    try {
      return Optional.of(new TableName(identifier.namespace()[0], identifier.name()));
    } catch (SchemaException notAName) {
      return Optional.empty();
    }
  }

  private static boolean ignoresCase() {
    return ClusterCatalog.nameMatching() == NameMatching.IGNORE_CASE;
  }

  /**
   * Loads the object that an identifier refers to. Other spellings are searched only if {@code
   * load} finds nothing under the exact name.
   */
  public <T> Optional<T> find(Identifier identifier, Function<TableName, Optional<T>> load) {
    return parse(identifier)
        .flatMap(
            name ->
                load.apply(name)
                    .or(() -> stored(name).filter(other -> !other.equals(name)).flatMap(load)));
  }

  /**
   * Returns the stored name of the table or view that an identifier refers to. If there is none,
   * returns the name as written, or empty if it is not a valid name.
   */
  public Optional<TableName> resolve(Identifier identifier) {
    return parse(identifier).map(name -> stored(name).orElse(name));
  }

  private Optional<TableName> stored(TableName name) {
    if (!ignoresCase()) {
      return Optional.empty();
    }
    List<TableName> found = cluster.spellings(name, timestamp);
    List<TableName> exact = found.stream().filter(each -> each.name().equals(name.name())).toList();
    return only(name, exact.isEmpty() ? found : exact);
  }

  /** Returns the stored name of a namespace, or empty if it does not exist. */
  public Optional<String> namespace(String[] parts) {
    if (parts.length != 1) {
      return Optional.empty();
    }
    List<String> found = CatalogNames.candidates(cluster.namespaces(), parts[0]);
    return only(
        parts[0], found.stream().filter(each -> ignoresCase() || each.equals(parts[0])).toList());
  }

  /** Returns the stored name of a namespace. */
  public String existingNamespace(String[] parts) throws NoSuchNamespaceException {
    return namespace(parts).orElseThrow(() -> new NoSuchNamespaceException(parts));
  }

  /** Lists the views of a namespace, or all views if it has no parts. */
  public List<TableName> views(String[] parts) {
    List<String> namespaces =
        parts.length == 0 ? cluster.namespaces() : namespace(parts).stream().toList();
    return namespaces.stream().flatMap(each -> cluster.views(each).stream()).toList();
  }

  private static <T> Optional<T> only(T written, List<T> found) {
    if (found.size() > 1) {
      throw TikvException.of(
          TikvException.Code.INVALID_REQUEST,
          "The name %s is ambiguous: it could refer to any of %s. Write the name in its exact case."
              .formatted(written, found));
    }
    return found.stream().findFirst();
  }

  /** Returns the name for a new table or view, with the stored spelling of its namespace. */
  public TableName newName(Identifier identifier) {
    // In a rename, Spark passes the new name as written, so it may start with the catalog name.
    String[] parts = identifier.namespace();
    String[] namespace =
        parts.length == 2 && parts[0].equals(catalog) ? new String[] {parts[1]} : parts;
    TableName name =
        parse(Identifier.of(namespace, identifier.name()))
            .orElseThrow(
                () ->
                    TikvException.of(
                        TikvException.Code.UNSUPPORTED,
                        "Invalid table or view name "
                            + identifier
                            + ". Use the form namespace.name, where each part has 1 to 128 characters"
                            + " and contains no '.', '/' or '`'."));
    return new TableName(namespace(namespace).orElse(name.namespace()), name.name());
  }

  /** Returns the stored name of the table or view to replace, or else {@link #newName}. */
  public TableName replacedName(Identifier identifier) {
    return parse(identifier).flatMap(this::stored).orElseGet(() -> newName(identifier));
  }

  /** Returns whether a table or view other than {@code from} prevents renaming it to {@code to}. */
  public boolean isTaken(TableName from, TableName to) {
    return cluster.spellings(to, OptionalLong.empty()).stream()
        .anyMatch(each -> each.equals(to) || (ignoresCase() && !each.equals(from)));
  }
}
