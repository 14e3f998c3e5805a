/**
 * Parses the queries and DML of MySQL's dialect into syntax trees. The grammar follows the chapters
 * "Language Structure", "Functions and Operators" and "SQL Statements" of MySQL 8.4's manual.
 *
 * <p>Read the trees first: {@link io.arrowraft.sql.parser.tree.query.Expr}, {@link
 * io.arrowraft.sql.parser.tree.query.Query}, {@link io.arrowraft.sql.parser.tree.query.From} and
 * {@link io.arrowraft.sql.parser.tree.query.DataStatement}. {@link
 * io.arrowraft.sql.parser.StatementParser} is the entry point.
 *
 * <ol>
 *   <li>The parsers use recursive descent and never backtrack.
 *   <li>A tree is immutable, and depends on no schema. An optional part is null or an empty list.
 *   <li>Operators and functions with special syntax become calls, by the names under which the
 *       package {@code dialect} defines them.
 * </ol>
 *
 * <p>A parser belongs to one statement.
 */
package io.arrowraft.sql.parser;
