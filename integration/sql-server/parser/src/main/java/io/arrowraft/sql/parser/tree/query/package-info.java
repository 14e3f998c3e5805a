/**
 * The syntax trees of expressions, queries and DML. Start with {@link
 * io.arrowraft.sql.parser.tree.query.DataStatement}, {@link
 * io.arrowraft.sql.parser.tree.query.Query} and {@link io.arrowraft.sql.parser.tree.query.Expr}.
 * For example, {@code DELETE FROM t WHERE a NOT IN (1, 2)} is:
 *
 * <pre>
 * DeleteStatement
 *   search: SearchClauses
 *     tables: From.Table t
 *     where:  NotExpression
 *       operand: InListPredicate
 *         value:      Expr.Name a
 *         candidates: Expr.Constant 1, Expr.Constant 2
 * </pre>
 *
 * <ol>
 *   <li>All nodes are immutable, and equal if their parts are equal.
 *   <li>Synonyms have one tree. Syntax that only spells a function differently is a call: {@code a
 *       REGEXP b} is {@code regexp_like(a, b)}.
 *   <li>Modifiers that cannot change a result, such as {@code LOW_PRIORITY}, are not kept.
 * </ol>
 */
@NullMarked
package io.arrowraft.sql.parser.tree.query;

import org.jspecify.annotations.NullMarked;
