package io.arrowraft.sql;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.ResultColumn;
import java.util.List;

/**
 * A prepared statement. It holds no resources, and is planned again if a schema changes.
 *
 * @param columns the expected result columns, whose types can still depend on the arguments; empty
 *     if the statement returns no rows or is not a query
 */
public record PreparedSql(SqlText text, List<ResultColumn> columns) {}
