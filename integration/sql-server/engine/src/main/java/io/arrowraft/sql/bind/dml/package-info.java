/**
 * Plans the DML of both dialects as queries that compute the values to write. A dialect's binder
 * resolves expressions and converts them by its own rules. This package looks up the targets,
 * requires the privileges, and builds the plan.
 *
 * <ol>
 *   <li>Every value is converted to its column's type in the query.
 *   <li>The source of an {@code UPDATE} or {@code DELETE} locks the rows of its targets, and
 *       returns only their keys and their new values.
 * </ol>
 *
 * <p>Threading: each object plans one statement, on its thread.
 */
package io.arrowraft.sql.bind.dml;
