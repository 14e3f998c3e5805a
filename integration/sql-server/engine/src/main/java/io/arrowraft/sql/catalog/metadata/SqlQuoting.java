package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.table.TableName;
import java.util.List;
import java.util.stream.Collectors;

/** Quotes names and strings in a form that both MySQL and Spark parse. */
public final class SqlQuoting {
  private SqlQuoting() {}

  public static String identifier(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  public static String identifiers(List<String> names) {
    return names.stream().map(SqlQuoting::identifier).collect(Collectors.joining(","));
  }

  public static String table(TableName name) {
    return identifier(name.namespace()) + "." + identifier(name.name());
  }

  public static String string(String value) {
    return "'" + value.replace("\\", "\\\\").replace("'", "''").replace("\n", "\\n") + "'";
  }
}
