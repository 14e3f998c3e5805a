package io.arrowraft.server.columnar;

import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reads the schemas that a store needs to build column chunks without a query. */
@FunctionalInterface
public interface TableCatalog {
  /**
   * The result of a read.
   *
   * @param published the tables that set the property {@code columnar} or were requested
   * @param staged the requested tables that are still being loaded and have no name yet
   */
  record Schemas(List<TableSchema> published, List<TableSchema> staged) {
    public Schemas {
      published = List.copyOf(published);
      staged = List.copyOf(staged);
    }
  }

  /** Reads the schemas within a deadline and without blocking. */
  CompletableFuture<Schemas> read(Set<Long> tableIds);
}
