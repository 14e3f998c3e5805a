package io.arrowraft.sql.parser.tree;

/**
 * The syntax tree of one statement.
 *
 * <p>A statement belongs to one of three families: queries and DML (package {@code query}), DDL
 * ({@code ddl}), and all other statements ({@code command}). The root of each family is sealed.
 * This interface is not, because Java seals a type across packages only in a named module.
 */
public interface Statement {}
