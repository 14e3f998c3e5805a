/**
 * The keys of the catalog, and the records that all of its parts use. Records are Protocol Buffers
 * ({@code catalog.proto} and {@code schema.proto}), stored under the prefix {@code m} and changed
 * transactionally, like other data.
 */
package io.arrowraft.catalog.record;
