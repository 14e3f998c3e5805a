package io.arrowraft.sql.parser.tree.ddl;

/** {@code COMMENT 'text'}. */
public record CommentClause(String text) implements ColumnAttribute, IndexOption, SchemaOption {}
