/**
 * Applies DML and bulk ingestion to tables.
 *
 * <p>Read {@code WriteExecutor}, then {@code InsertExecution} with {@code RowInserter}, and {@code
 * ChangeExecution}. They change rows through a {@code StatementWriter}, which calls the table
 * layer, where foreign keys are enforced. {@code Ingestion} loads streams of rows.
 *
 * <ol>
 *   <li>Rows change one after another, as in MySQL, but their locks are acquired in batches. The
 *       number of round trips depends on the number of batches, not of rows.
 *   <li>A row is changed only while it is locked, starting from the value that the lock returned.
 *   <li>The source of a statement never sees that statement's writes.
 *   <li>The source is read at the statement's for-update timestamp. At REPEATABLE READ, a later
 *       statement fails rather than change a row of that source that is newer: see {@code
 *       SourceConflicts}.
 *   <li>A statement that fails may have buffered writes. The session discards them.
 *   <li>A transaction adds a reference to a row, or removes a referenced key, only while it holds
 *       the lock on that parent row.
 * </ol>
 *
 * <p>Threading: {@code WriteExecutor} is thread-safe. Everything else belongs to one statement and
 * runs on its thread.
 */
package io.arrowraft.sql.execute.write;
