/**
 * The parameters of a plan: literals, placeholders, variables and values of the session, such as
 * {@code now()}.
 *
 * <p>A {@code StatementTemplate} has their types and values for one execution, and the key of the
 * plan. {@code Parameters} gives a binder the slot or the constant for each of them.
 *
 * <p>Threading: each object belongs to one statement.
 */
package io.arrowraft.sql.bind.parameter;
