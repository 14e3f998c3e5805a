package io.arrowraft.sql.parser.tree.ddl;

import java.util.Optional;

/** {@code CONSTRAINT positive CHECK (n > 0) NOT ENFORCED}, of a table or of a column. */
public record CheckDeclaration(Optional<String> name, SchemaExpression condition, boolean enforced)
    implements TableElement, ColumnAttribute {}
