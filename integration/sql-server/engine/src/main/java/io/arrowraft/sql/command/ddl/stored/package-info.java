/**
 * Creates the stored form of MySQL's defaults, generated columns and checks. {@link
 * io.arrowraft.sql.command.ddl.stored.StoredValues} binds {@code CHECK (price > 0)} as a query
 * would, translates the result to operators and library calls, and keeps the text for {@code SHOW
 * CREATE TABLE}.
 */
package io.arrowraft.sql.command.ddl.stored;
