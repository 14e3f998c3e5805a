/**
 * The meaning of expressions, which binding, optimization and execution share.
 *
 * <ul>
 *   <li>{@code mysql} builds Catalyst expressions for MySQL's functions, operators and implicit
 *       conversions, such as {@code '1' + 2}.
 *   <li>{@code runtime} evaluates the functions that Spark's expressions cannot express.
 *   <li>{@code collation} applies MySQL's collations, under which {@code 'a' = 'A'} can be true.
 *   <li>{@code assign} converts a value for a column, as {@code INSERT} does.
 *   <li>{@code correlation} represents a subquery that runs once for each outer row.
 *   <li>{@code limit} limits the memory and the time of an evaluation.
 *   <li>{@code value} has the values of placeholders and variables.
 * </ul>
 */
package io.arrowraft.sql.expression;
