package io.arrowraft.sql.parser.tree.ddl;

/** {@code COLLATE utf8mb4_bin}. */
public record CollateClause(String name) implements ColumnAttribute, SchemaOption {}
