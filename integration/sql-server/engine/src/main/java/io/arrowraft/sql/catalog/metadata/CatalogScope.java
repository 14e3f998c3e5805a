package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The visible part of the catalog that a query names: some tables of one or all namespaces. */
final class CatalogScope {
  private final StatementContext context;
  private final Optional<String> namespace;
  private final Optional<String> table;
  private final Predicate<String> tables;
  private CatalogReader catalog;

  /**
   * @param table the only name that {@code tables} can accept, if it is known
   */
  CatalogScope(
      StatementContext context,
      Optional<String> namespace,
      Optional<String> table,
      Predicate<String> tables) {
    this.context = context;
    this.namespace = namespace;
    this.table = table;
    this.tables = tables;
  }

  StatementContext context() {
    return context;
  }

  SqlUser user() {
    return context.session().user();
  }

  /** Returns false if the query excludes the table or the variable with a name. */
  boolean selects(String name) {
    return tables.test(name);
  }

  /** Opens the catalog on first use, so that sessions are listed without a cluster. */
  CatalogReader catalog() {
    if (catalog == null) {
      catalog = new CatalogReader(context);
    }
    return catalog;
  }

  List<String> namespaces() {
    // SHOW COLUMNS and SHOW INDEX select a temporary table by its stored name.
    if (namespace
        .filter(name -> TableName.isTemporary(name) && user().canSee(name, null))
        .isPresent()) {
      return List.of(namespace.get());
    }
    return catalog().namespaces().stream().filter(this::hasNamespace).toList();
  }

  List<TableSchema> tables() {
    return table.isPresent()
        ? named().flatMap(name -> catalog().table(name).stream()).toList()
        : namespaces().stream()
            .flatMap(each -> catalog().schemas(each).stream())
            .filter(schema -> tables.test(schema.name()))
            .toList();
  }

  Map<TableName, ViewDefinition> views() {
    Map<TableName, ViewDefinition> views = new LinkedHashMap<>();
    (table.isPresent() ? named() : names(catalog()::views))
        .forEach(name -> catalog().view(name).ifPresent(view -> views.put(name, view)));
    return views;
  }

  /** Returns the names of the tables and views. */
  List<TableName> relationNames() {
    return Stream.concat(names(catalog()::tables), names(catalog()::views)).toList();
  }

  List<SystemRelation> systemTables() {
    return SystemTables.ofInformationSchema().stream()
        .filter(each -> hasNamespace(InformationSchema.NAME) && tables.test(each.name()))
        .toList();
  }

  /** Returns the names that the selected table can have, without listing any namespace. */
  private Stream<TableName> named() {
    return namespaces().stream()
        .filter(each -> TableName.isValid(table.orElseThrow()))
        .map(each -> new TableName(each, table.orElseThrow()))
        .filter(catalog()::isVisible);
  }

  private Stream<TableName> names(Function<String, List<TableName>> listing) {
    return namespaces().stream()
        .flatMap(each -> listing.apply(each).stream())
        .filter(name -> tables.test(name.name()));
  }

  private boolean hasNamespace(String name) {
    return namespace.map(name::equals).orElse(true);
  }
}
