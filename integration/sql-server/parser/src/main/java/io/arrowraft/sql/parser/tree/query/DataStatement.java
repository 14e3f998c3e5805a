package io.arrowraft.sql.parser.tree.query;

import io.arrowraft.sql.parser.tree.Statement;

/** A query or a DML statement. These are the statements that need a plan. */
public sealed interface DataStatement extends Statement
    permits SelectStatement, DoStatement, InsertStatement, UpdateStatement, DeleteStatement {}
