/**
 * Gives {@code CREATE TABLE} and {@code ALTER TABLE} their meaning in MySQL. Reading order:
 *
 * <ol>
 *   <li>{@code MySqlElements} and {@code MySqlTypes} resolve the declarations of a syntax tree to
 *       {@code ElementSpec}s. They need no catalog.
 *   <li>{@code NewTable} builds a table definition from them.
 *   <li>{@code AlterTableSteps} orders the actions of an alteration. {@code MySqlAlteration} and
 *       {@code ColumnAlteration} turn them into schema changes.
 * </ol>
 *
 * <p>Every object belongs to one statement.
 */
package io.arrowraft.sql.command.ddl.table;
