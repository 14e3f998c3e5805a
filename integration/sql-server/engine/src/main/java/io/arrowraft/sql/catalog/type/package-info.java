/**
 * MySQL's column types, and how their values are represented in Spark's types.
 *
 * <ol>
 *   <li>A table stores every value in a type that Spark can read. {@link
 *       io.arrowraft.sql.catalog.type.DeclaredType} adds what MySQL's type says beyond that.
 *   <li>An {@code ENUM} or {@code SET} is stored as its string, in the declared spelling.
 *   <li>A zero date is the start of the year 0: see {@link io.arrowraft.table.ZeroDates}.
 * </ol>
 *
 * <p>Threading: all classes are immutable.
 */
package io.arrowraft.sql.catalog.type;
