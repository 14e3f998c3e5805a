/**
 * Resolves tables and views, and runs Catalyst's analyzer on Spark SQL. MySQL's dialect needs the
 * analyzer too, for table functions and for views that were written in Spark SQL.
 *
 * <p>Read {@code Relations}, which looks up names, and then {@code SparkParser} and {@code
 * QueryAnalysis}.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>A privilege is checked before anything about its table is revealed.
 *   <li>The analyzer has an empty catalog and only the allowed functions, so a query cannot read
 *       files or run code.
 *   <li>{@code ParsedSize} limits a plan before Catalyst's rules, which cannot be interrupted, see
 *       it.
 * </ol>
 *
 * <p>Threading: each object belongs to one statement.
 */
package io.arrowraft.sql.bind.analysis;
