/**
 * Describes schemas and the server to clients: the system tables of {@code information_schema}, and
 * the definitions that {@code SHOW} returns.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@link io.arrowraft.sql.catalog.metadata.CatalogReader} lists and resolves names.
 *   <li>{@link io.arrowraft.sql.catalog.type.DeclaredType}, {@code ColumnDescription} and {@code
 *       TableKey} express a schema in MySQL's terms.
 *   <li>{@link io.arrowraft.sql.catalog.metadata.SystemTables} connects the declared system tables
 *       to their rows.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Rows are read for each execution, from a new snapshot. No plan contains them.
 *   <li>A user sees only the namespaces and tables on which the user has a privilege.
 *   <li>The output of {@code SHOW CREATE TABLE} re-creates the table, or a warning names what it
 *       omits.
 * </ol>
 *
 * <p>The system tables are thread-safe. A {@code CatalogReader} belongs to one statement.
 */
package io.arrowraft.sql.catalog.metadata;
