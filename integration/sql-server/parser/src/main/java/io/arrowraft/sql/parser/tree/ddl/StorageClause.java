package io.arrowraft.sql.parser.tree.ddl;

/**
 * A clause that only configures how MySQL stores data, such as {@code ROW_FORMAT = DYNAMIC}.
 *
 * @param name in upper case
 */
public record StorageClause(String name, String value)
    implements ColumnAttribute, IndexOption, SchemaOption {}
