/**
 * Splits SQL text into tokens, by the lexical rules of MySQL or of Spark SQL.
 *
 * <p>Read {@link io.arrowraft.sql.parser.text.SqlText}, {@link io.arrowraft.sql.parser.text.Token}
 * and {@code Lexer}. {@link io.arrowraft.sql.parser.text.TokenCursor} serves the parsers. The other
 * public classes examine or rewrite a statement without parsing it, so that no other module needs
 * tokens. {@link io.arrowraft.sql.parser.text.LiftedStatement} does so for the plan cache.
 *
 * <ol>
 *   <li>Lexing takes linear time and does not recurse. Nesting is limited here, before any
 *       recursive parser sees a statement.
 *   <li>Spark's parser never receives the text of a client, only tokens that were decoded and
 *       encoded again. The two lexers therefore cannot disagree about where a literal ends.
 *   <li>No input produces a {@code PARAMETER} token.
 * </ol>
 *
 * <p>A cursor belongs to one thread. All other public classes are immutable.
 */
@NullMarked
package io.arrowraft.sql.parser.text;

import org.jspecify.annotations.NullMarked;
