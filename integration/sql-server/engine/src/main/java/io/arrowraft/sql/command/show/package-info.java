/**
 * {@code SHOW} and {@code DESCRIBE}.
 *
 * <p>{@link io.arrowraft.sql.command.show.ShowCommands} selects an implementation:
 *
 * <ul>
 *   <li>{@code Listing} converts a statement such as {@code SHOW TABLES} to a query on a system
 *       table, so that it can have any {@code WHERE} clause.
 *   <li>{@code DefinitionReports} formats one definition, as for {@code SHOW CREATE TABLE}.
 *   <li>{@code ConditionListings} returns the warnings and errors of the previous statement.
 * </ul>
 *
 * <p>Invariant: a user sees only the databases and tables on which the user has a privilege.
 *
 * <p>Threading: all objects belong to one statement.
 */
package io.arrowraft.sql.command.show;
