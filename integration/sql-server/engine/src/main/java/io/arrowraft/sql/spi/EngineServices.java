package io.arrowraft.sql.spi;

/** The implementations of this package's interfaces that one engine uses. */
public record EngineServices(
    CatalogProvider catalogs, ChangeQueries changeQueries, BulkWriter bulkWriter) {}
