/**
 * Parses the statements of MySQL's dialect into syntax trees. The grammar follows the chapters
 * "Language Structure", "Functions and Operators" and "SQL Statements" of MySQL 8.4's manual.
 *
 * <p>{@link io.arrowraft.sql.parser.MySqlParser} is the entry point. It passes a statement to
 * {@code DataStatementParser}, {@code DdlParser} or {@code CommandParser}. All three use {@code
 * QueryParser} and its {@code ExpressionParser}, on the same cursor.
 *
 * <ol>
 *   <li>The parsers use recursive descent. The query and DML parsers never backtrack.
 *   <li>A tree is immutable, and depends on no schema.
 * </ol>
 *
 * <p>A parser belongs to one statement.
 */
@NullMarked
package io.arrowraft.sql.parser;

import org.jspecify.annotations.NullMarked;
