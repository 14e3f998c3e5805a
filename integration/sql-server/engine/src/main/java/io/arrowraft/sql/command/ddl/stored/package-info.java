/**
 * Translates the defaults, checks and generated columns of MySQL's dialect to row expressions,
 * which are stored in a schema. Start with {@code StoredValues}.
 *
 * <p>A stored expression has MySQL's value for every writer, including Spark and the Java client.
 * An expression without such a translation, as in {@code CHECK (crc32(a) < 5)}, is rejected.
 *
 * <p>Every object belongs to one statement.
 */
package io.arrowraft.sql.command.ddl.stored;
