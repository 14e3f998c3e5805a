/**
 * Data definition statements. {@link io.arrowraft.sql.command.ddl.DdlCommands} is the entry point.
 *
 * <p>In MySQL's dialect, the parser module provides a syntax tree, which {@code DdlTranslator}
 * translates to an executable {@code SchemaStatement}. In Spark's dialect, {@code SparkDdl} starts
 * from the plan of Catalyst's parser. A statement is never parsed in the other dialect. Each
 * subpackage uses only those below it:
 *
 * <ul>
 *   <li>{@code maintenance}: {@code ANALYZE TABLE}, {@code CALL} and partitions
 *   <li>{@code view}: views
 *   <li>{@code table}: MySQL's columns, keys and alterations
 *   <li>{@code stored}: defaults, checks and generated columns
 *   <li>{@code apply}: names, privileges and changes of the catalog
 * </ul>
 *
 * <p>A clause takes effect, is rejected, causes a warning, or has no observable effect.
 *
 * <p>{@code DdlCommands} is thread-safe. All other objects belong to one statement.
 */
package io.arrowraft.sql.command.ddl;
