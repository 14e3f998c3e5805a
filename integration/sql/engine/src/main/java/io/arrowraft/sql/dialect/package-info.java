/**
 * The functions, operators and conversions of each SQL dialect.
 *
 * <p>Many names and operators are valid in both MySQL and Spark SQL, but return different values.
 * In MySQL's dialect each of them has MySQL's meaning, fails, or is listed in the manual page
 * {@code mysql-differences.md}. A statement passes through three steps:
 *
 * <ol>
 *   <li>{@code MysqlTokenRewrite} replaces syntax that Spark's parser rejects: {@code CAST(a AS
 *       SIGNED)} becomes {@code mysql$cast(a, 'SIGNED')}.
 *   <li>{@code MysqlOperatorRewrite} replaces the operators of the parsed plan with function calls:
 *       {@code a = 1} becomes {@code mysql$=(a, 1)}.
 *   <li>Spark's analyzer looks up each function when the types of its arguments are known, which is
 *       before Spark's own type coercion. The {@code FunctionTable} returns the final expression:
 *       {@code a = true} if {@code a} is a boolean.
 * </ol>
 *
 * <p>Start with {@link io.arrowraft.sql.dialect.DialectRules}, then read {@code Conversions}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>An analyzed plan contains only Spark's expressions. Functions that Spark lacks are static
 *       calls into the package {@code runtime}, which stores cannot evaluate.
 *   <li>A comparison of a column with a constant converts the constant wherever that gives the same
 *       result, so that the comparison can use a key.
 *   <li>Where MySQL truncates an invalid value and adds a warning, the statement fails.
 * </ol>
 *
 * <p>All classes are stateless or immutable. They read the time zone from the {@code SQLConf} of
 * the calling thread.
 */
package io.arrowraft.sql.dialect;
