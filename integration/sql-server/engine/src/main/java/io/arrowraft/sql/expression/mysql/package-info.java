/**
 * The functions, operators and conversions of each SQL dialect.
 *
 * <p>Many names and operators are valid in both MySQL and Spark SQL, but return different values.
 * In MySQL's dialect each of them has MySQL's meaning, fails, or is listed in the manual page
 * {@code mysql-differences.md}. Once the types of the operands are known, the binder calls {@link
 * io.arrowraft.sql.expression.mysql.OperatorCalls} for an operator, {@link
 * io.arrowraft.sql.expression.mysql.AggregateCalls} for an aggregate, and {@link
 * io.arrowraft.sql.expression.mysql.MySqlFunctions} for any other function of the {@code
 * FunctionTable}. They return the final expression: {@code a = 1} becomes {@code a = true} if
 * {@code a} is a boolean. Read {@code Conversions} and {@code Decimals} next.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An analyzed plan contains only Spark's expressions. Functions that Spark lacks are static
 *       calls into the package {@code runtime}, which stores cannot evaluate.
 *   <li>A comparison of a column with a constant converts the constant wherever that gives the same
 *       result, so that the comparison can use a key.
 *   <li>An invalid value or a division by zero adds a warning or fails. The plan contains the
 *       choice, which {@code EvaluationModes.set} makes for each statement.
 * </ol>
 *
 * <p>All classes are stateless or immutable. They read the time zone and the modes from the {@code
 * SQLConf} of the calling thread.
 */
package io.arrowraft.sql.expression.mysql;
