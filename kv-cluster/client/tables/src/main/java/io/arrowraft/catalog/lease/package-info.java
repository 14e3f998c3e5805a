/**
 * The client's cache of table schemas, and the leases that limit how long a cached schema is valid.
 *
 * <ol>
 *   <li>A schema read at timestamp T is valid for commits up to T plus {@link
 *       io.arrowraft.catalog.lease.SchemaLease#LENGTH}. The lease is registered with the placement
 *       driver. Before its next step, a schema change revokes the leases. The placement driver
 *       notifies their holders, which release them when their writers have finished ({@code
 *       SchemaLeases}).
 *   <li>A transaction uses a single schema version per table: the one that was valid at its start.
 *   <li>A commit after the end of the lease re-reads the schema. If it is unchanged, the lease is
 *       extended; otherwise the transaction is aborted.
 *   <li>A read at timestamp R uses the schema as of R, or a cached schema whose lease covers R. The
 *       schema of a table that is being truncated has no lease.
 * </ol>
 *
 * <p>Decision records 0017, 0043 and 0062 explain why this is sufficient and what the owner of a
 * schema change does.
 *
 * <p>Threading: {@code SchemaCache} is thread-safe. A {@code SchemaFence} belongs to its
 * transaction.
 */
package io.arrowraft.catalog.lease;
