package io.arrowraft.sql.catalog.metadata;

import static io.arrowraft.sql.catalog.metadata.InformationSchema.CATALOG;

import io.arrowraft.sql.catalog.metadata.SystemRelation.Rows;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of the system tables about the privileges of the session's user. Each privilege is
 * listed for the widest object on which the user has it.
 */
final class PrivilegeRelations {
  private PrivilegeRelations() {}

  static void ofCluster(CatalogScope scope, Rows rows) {
    SqlUser user = scope.user();
    List<String> held = names(each -> user.has(each, null, null));
    for (String name : held.isEmpty() ? List.of("USAGE") : held) {
      rows.add(grantee(user), CATALOG, name, grantable(user));
    }
  }

  static void ofNamespaces(CatalogScope scope, Rows rows) {
    SqlUser user = scope.user();
    for (String namespace : scope.namespaces()) {
      names(each -> user.has(each, namespace, null) && !user.has(each, null, null))
          .forEach(name -> rows.add(grantee(user), CATALOG, namespace, name, grantable(user)));
    }
  }

  static void ofTables(CatalogScope scope, Rows rows) {
    SqlUser user = scope.user();
    for (TableName table : scope.relationNames()) {
      String namespace = table.namespace();
      names(each -> user.has(each, namespace, table.name()) && !user.has(each, namespace, null))
          .forEach(
              name ->
                  rows.add(grantee(user), CATALOG, namespace, table.name(), name, grantable(user)));
    }
  }

  /** Returns the column {@code PRIVILEGES} of a table's columns. */
  static String ofColumns(SqlUser user, TableName table) {
    if (InformationSchema.isNamed(table.namespace())) {
      return "select";
    }
    String held =
        Stream.of(Privilege.SELECT, Privilege.INSERT, Privilege.UPDATE)
            .filter(each -> user.has(each, table.namespace(), table.name()))
            .map(each -> each.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(","));
    // A foreign key requires the SELECT privilege on its parent.
    return held.startsWith("select") ? held + ",references" : held;
  }

  static void kinds(Rows rows) {
    rows.add("Admin", "Server Admin", "To manage users and their sessions");
    rows.add("Alter", "Databases,Tables", "To alter tables");
    rows.add("Create", "Databases,Tables", "To create databases, tables and views");
    rows.add("Delete", "Tables", "To delete rows");
    rows.add("Drop", "Databases,Tables", "To drop databases, tables and views");
    rows.add("Insert", "Tables", "To insert rows");
    rows.add("Replication client", "Server Admin", "To read the status of the binlog");
    rows.add("Replication slave", "Server Admin", "To read the binlog");
    rows.add("Select", "Tables", "To read rows");
    rows.add("Update", "Tables", "To update rows");
  }

  private static List<String> names(Predicate<Privilege> which) {
    return Stream.of(Privilege.values()).filter(which).map(Privilege::toString).toList();
  }

  private static String grantee(SqlUser user) {
    return "'" + user.name() + "'@'%'";
  }

  private static String grantable(SqlUser user) {
    return user.has(Privilege.ADMIN, null, null) ? "YES" : "NO";
  }
}
