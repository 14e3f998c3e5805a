package io.arrowraft.sql.parser.tree.ddl;

/** {@code CHARACTER SET latin1}. */
public record CharacterSetClause(String name) implements ColumnAttribute, SchemaOption {}
