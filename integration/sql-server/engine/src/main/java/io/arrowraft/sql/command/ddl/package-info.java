/**
 * Data definition statements, in MySQL's and in Spark's syntax.
 *
 * <p>Both syntaxes become a {@code TableDefinition} or a list of {@code SchemaChange}s, and one
 * executor applies them. No Spark session is needed, except for the statements about partitions.
 * Reading order:
 *
 * <ol>
 *   <li>{@link io.arrowraft.sql.command.ddl.DdlCommands} chooses the parser by the session's
 *       dialect. The statements that are nearly the same in both have one parser, such as {@code
 *       ViewStatements}.
 *   <li>{@code MySqlStatements} parses MySQL's syntax to {@code ElementSpec}s. {@code NewTable},
 *       {@code MySqlAlteration} and {@code ColumnAlteration} translate them, and {@code
 *       StoredValues} their expressions.
 *   <li>{@code SparkDdl} uses Catalyst's parser and analyzer.
 *   <li>{@code TableChanges} collects and validates the changes of a statement.
 *   <li>{@code SchemaExecutor} applies them, with {@code ForeignKeyDefinitions} and {@code
 *       TableCopy}.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A clause takes effect, is rejected, causes a warning, or has no observable effect.
 *   <li>A privilege is checked before anything about its table is revealed.
 *   <li>An {@code ALTER TABLE} is validated as a whole before its first change is applied.
 *   <li>A stored expression or a view has the same value for every writer and reader that can
 *       evaluate it.
 * </ol>
 *
 * <p>{@code DdlCommands} is thread-safe. All other objects belong to one statement.
 */
package io.arrowraft.sql.command.ddl;
