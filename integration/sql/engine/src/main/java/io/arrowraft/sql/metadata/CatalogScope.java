package io.arrowraft.sql.metadata;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The visible part of the catalog that a query names: everything, one namespace or one table. */
record CatalogScope(CatalogReader catalog, Optional<String> namespace, Optional<String> table) {
  List<String> namespaces() {
    return catalog.namespaces().stream()
        .filter(name -> namespace.map(name::equals).orElse(true))
        .toList();
  }

  List<TableSchema> tables() {
    return names(catalog::tables).map(catalog::existingTable).toList();
  }

  Map<TableName, ViewDefinition> views() {
    Map<TableName, ViewDefinition> views = new LinkedHashMap<>();
    names(catalog::views).forEach(name -> views.put(name, catalog.view(name).orElseThrow()));
    return views;
  }

  private Stream<TableName> names(Function<String, List<TableName>> listing) {
    return namespaces().stream()
        .flatMap(each -> listing.apply(each).stream())
        .filter(name -> table.map(name.name()::equals).orElse(true));
  }
}
