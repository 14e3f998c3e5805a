package io.arrowraft.sql.parser.tree.ddl;

/** A column, a key or a constraint in the definition of a table. */
public sealed interface TableElement extends DdlClause
    permits ColumnDeclaration,
        IndexDeclaration,
        ForeignKeyDeclaration,
        CheckDeclaration,
        UnrecognizedClause {}
