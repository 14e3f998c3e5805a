/**
 * Data definition statements, in MySQL's and in Spark's syntax.
 *
 * <p>Both syntaxes become a {@code TableDefinition} or a list of {@code SchemaChange}s through the
 * connector's translators, and one executor applies them. No Spark session is needed, except for
 * {@code ANALYZE} and the statements about partitions. Reading order:
 *
 * <ol>
 *   <li>{@link io.arrowraft.sql.ddl.DdlCommands} chooses the parser. The statements that are nearly
 *       the same in both syntaxes have small parsers of their own, such as {@code ViewStatements}.
 *   <li>{@code MySqlStatements} converts Druid's syntax tree to {@code TableElement}s. {@code
 *       NewTable}, {@code MySqlAlteration} and {@code ColumnAlteration} translate them.
 *   <li>{@code SparkStatements} uses Catalyst's parser and analyzer.
 *   <li>{@code TableChanges} collects and validates the changes of a statement.
 *   <li>{@code SchemaExecutor} applies them, with {@code ForeignKeyDefinitions} and {@code
 *       TableCopy}.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A clause takes effect, is rejected, causes a warning, or has no observable effect. A field
 *       of Druid's tree that no translator reads rejects the statement.
 *   <li>A privilege is checked before anything about its table is revealed.
 *   <li>An {@code ALTER TABLE} is validated as a whole before its first change is applied.
 *   <li>Stored expressions and the queries of views have Spark's meaning. Text in MySQL's dialect
 *       is stored only in a form that has the same meaning.
 * </ol>
 *
 * <p>{@code DdlCommands} is thread-safe. All other objects belong to one statement.
 */
package io.arrowraft.sql.ddl;
