/**
 * The Spark DataSource V2 connector. This package contains only the classes that Spark instantiates
 * by name: {@code TikvCatalog}, {@code TransactionalTikvCatalog} (Spark 4.2 and later), {@code
 * TikvSource} for {@code format("tikv")}, and {@code TikvSessionExtensions}. All subpackages are
 * internal.
 *
 * <h2>Packages</h2>
 *
 * <ul>
 *   <li>{@link io.arrowraft.spark.catalog catalog}: tables, DDL and stored procedures.
 *   <li>{@link io.arrowraft.spark.keyvalue keyvalue}: scans of raw and transactional key-value
 *       pairs.
 *   <li>{@link io.arrowraft.spark.write write}: batch writes, streaming writes, row-level
 *       operations and imports.
 *   <li>{@link io.arrowraft.spark.changelog changelog}: batch and streaming change queries.
 *   <li>{@link io.arrowraft.spark.extensions extensions}: the Catalyst rules and strategies of a
 *       session, including the workarounds for Spark bugs.
 *   <li>{@link io.arrowraft.spark.cluster cluster}: cluster access and service safe points.
 *   <li>{@code planner}: the module that the SQL server shares, with types, pushdown, statistics,
 *       scans and pipelines.
 * </ul>
 *
 * <h2>The path of a query</h2>
 *
 * <ol>
 *   <li>{@code TikvCatalog} resolves a table name to a {@code TikvTable}.
 *   <li>{@code ReadTimestampRule} assigns one read timestamp to all relations of the plan.
 *   <li>Spark pushes filters, aggregates, limits and columns into {@code TikvScanBuilder}, which
 *       builds a {@code TikvScan}. {@code PushDownRule} then pushes down the operations that Spark
 *       did not offer.
 *   <li>{@code AccessPlanner} chooses between the table and its indexes, and {@code TikvBatch}
 *       groups the regions of the key ranges into tasks.
 *   <li>On an executor, {@code TikvColumnarReader} sends the plan to the stores and passes their
 *       Arrow batches to Spark as column vectors.
 * </ol>
 *
 * <h2>The path of a write</h2>
 *
 * <ol>
 *   <li>{@code TikvWriteBuilder}, or {@code TikvRowLevelOperation} for {@code UPDATE}, {@code
 *       DELETE} and {@code MERGE}, plans a {@code TikvWrite}.
 *   <li>On the driver, {@code TikvBatchWrite} begins one distributed transaction.
 *   <li>On the executors, each {@code TikvDataWriter} prewrites the rows of its task.
 *   <li>The driver commits the transaction when all tasks have succeeded, and otherwise rolls it
 *       back.
 * </ol>
 *
 * <h2>Guarantees</h2>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All tables and subqueries of a query use one read timestamp per cluster, including in
 *       retried and speculative tasks.
 *   <li>Pushdown never changes a query's result. Spark evaluates any operation that plan validation
 *       rejects.
 *   <li>Two scans are equal only if they read the same rows: same table, schema, plan, key ranges
 *       and timestamp.
 *   <li>The GC safe point does not pass the timestamp of a running query ({@code RunningQueries})
 *       or, for a limited time, of a query that may run again ({@code IdlePlans}).
 *   <li>A write statement is one transaction, which begins and ends on the driver.
 *   <li>An unknown option causes an error that names it and lists the valid options.
 *   <li>Errors are created by {@code TikvException}; client errors are translated by {@code
 *       ClusterFailures}.
 *   <li>The connector is compiled against Spark 4.2 and runs on all versions that the package
 *       {@link io.arrowraft.spark.version version} declares. Spark 4.1 never loads the classes that
 *       implement newer interfaces: {@code TransactionalTikvCatalog}, {@code EvolvingTikvTable} and
 *       {@code TikvChangelog}. {@code SupportedSpark} replaces {@code ViewSupport} with an empty
 *       interface there.
 * </ol>
 *
 * <p>Threading: planning runs on driver threads and readers and writers run on task threads. Within
 * a JVM, all users of a cluster share a client.
 */
package io.arrowraft.spark;
