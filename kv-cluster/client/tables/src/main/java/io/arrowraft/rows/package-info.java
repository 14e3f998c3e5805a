/**
 * Reads and writes the rows of tables in transactions.
 *
 * <ol>
 *   <li>Every write passes through {@code TableWriter}, so the rules of a table hold for every
 *       writer.
 *   <li>A row is validated against the schema before it is buffered. Unknown columns, missing
 *       values and wrong types are rejected with an error that names the column, and nothing is
 *       changed.
 *   <li>A row and its index entries are written in the same transaction, so a readable index is
 *       consistent with the rows at every timestamp. For an index that is being added or dropped,
 *       its {@code SchemaState} determines which entries are maintained.
 *   <li>A transaction that adds a reference and one that removes its parent never both commit.
 *   <li>A call uses the schema that was current when its transaction began, and the transaction
 *       commits only while that schema is guaranteed to be valid. See the {@code lease} package.
 *   <li>A bulk load consists of many transactions. Each is atomic, but the load as a whole is not.
 * </ol>
 *
 * <p>Reading order: {@code TableHandle}, {@code TableWriter}, {@code RowCodec}, {@code RowChange},
 * {@code ParentChecks}, {@code ChildActions}, {@code IndexHandle}.
 *
 * <p>Threading: {@code TableHandle} is thread-safe, subject to the threading rules of the
 * transaction passed to it.
 */
package io.arrowraft.rows;
