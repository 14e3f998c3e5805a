/**
 * Resolves the names and types of a query or DML.
 *
 * <p>Each dialect has a {@code StatementPlanner}: see the packages {@code mysql} and {@code spark}.
 * Both work through a {@code Planning}, which resolves tables and views ({@code analysis}),
 * provides the parameters ({@code parameter}), and passes the result to the optimizer. Both build
 * the plans of writes with the package {@code dml}.
 *
 * <p>Invariant: a binder reads the catalog and the session only through its {@code Planning}, which
 * records what a cached plan depends on.
 *
 * <p>Threading: a {@code Planning} is confined to the thread of its statement.
 */
package io.arrowraft.sql.bind;
