/**
 * Translates the source's table definitions and values.
 *
 * <ol>
 *   <li>A definition is parsed once. {@code DefinitionAdapter} and {@code SupportedPart} transform
 *       its syntax tree, and the SQL engine translates the result, so a replica has the types that
 *       the same statement would create here.
 *   <li>A value is stored exactly, or causes a {@code TableException}. A value has the same form
 *       whether it was read by a query or from the binlog.
 *   <li>A statement in the binlog is applied only if its effect on rows and character sets is
 *       certain. Otherwise it causes a {@code TableException}, and the table is copied again.
 * </ol>
 *
 * <p>Threading: {@code SourceSchemas} is thread-safe, and the other classes are immutable.
 */
package io.arrowraft.sql.replicate.schema;
