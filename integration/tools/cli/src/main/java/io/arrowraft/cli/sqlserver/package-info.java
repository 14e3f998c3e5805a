/**
 * The {@code sql-server} command, which joins the SQL engine, its two protocols and a status port
 * in one process.
 *
 * <p>Invariant: the SQL ports open only after the planner has been warmed up.
 */
package io.arrowraft.cli.sqlserver;
