/**
 * Resolves the names and types of a statement in MySQL's dialect by MySQL's rules, and builds a
 * resolved Catalyst plan. Spark's analyzer takes no part, except in reading views of Spark's
 * dialect.
 *
 * <p>Reading order:
 *
 * <ol>
 *   <li>{@link io.arrowraft.sql.bind.mysql.MySqlPlanner} parses a statement and passes it to {@code
 *       QueryBinder}, {@code InsertBinder} or {@code ChangeBinder}.
 *   <li>{@code SelectBinder} binds the clauses of one query block, with {@code FromBinder}, {@code
 *       Aggregation} and {@code WindowBinder}.
 *   <li>{@code ExpressionBinder} and {@code ScalarBinder} bind expressions. They look up names with
 *       {@code ColumnResolver}, and functions in the package {@code expression.mysql}. A {@code
 *       QueryBlock} holds the state that the clauses share.
 *   <li>{@code SubqueryBinder} decides between a join and one execution for each row.
 * </ol>
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Each reference to a table has its own attributes, whose nullability is correct in every
 *       operator.
 *   <li>A subquery that Catalyst sees as correlated is located in a filter or a projection, and
 *       refers only to the input of that operator.
 *   <li>A bound expression contains no aggregate or window function, only the attribute that holds
 *       its result.
 * </ol>
 *
 * <p>{@code MySqlPlanner} is thread-safe. All other objects belong to one statement.
 */
package io.arrowraft.sql.bind.mysql;
