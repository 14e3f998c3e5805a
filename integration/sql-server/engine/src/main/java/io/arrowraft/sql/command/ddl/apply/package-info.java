/**
 * Applies DDL to the catalog, in either dialect.
 *
 * <p>A {@code SchemaStatement} runs with a {@code SchemaExecutor}, which resolves names and checks
 * privileges. {@code TableChanges} collects the changes of one table, and {@code TableCopy} copies
 * its rows if a change cannot be applied in place. For replication, {@code DetachedExecutor}
 * applies a statement to a schema in memory instead.
 *
 * <ol>
 *   <li>A privilege is checked before anything about its table is revealed.
 *   <li>An {@code ALTER TABLE} is validated as a whole before its first change is applied.
 * </ol>
 *
 * <p>Every object belongs to one statement.
 */
package io.arrowraft.sql.command.ddl.apply;
