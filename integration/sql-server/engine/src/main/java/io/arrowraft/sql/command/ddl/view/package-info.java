/**
 * Creates, alters and drops views. Start with {@code ViewStatements}.
 *
 * <p>A view returns the same rows to every reader that can evaluate it. {@code ViewQuery} therefore
 * stores a query of MySQL's dialect together with Spark SQL that has the same plan, or that fails.
 *
 * <p>Every object belongs to one statement.
 */
package io.arrowraft.sql.command.ddl.view;
