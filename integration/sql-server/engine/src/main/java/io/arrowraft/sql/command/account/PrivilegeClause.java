package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.PrivilegeLevel;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The clause {@code privileges ON object} of {@code GRANT} and {@code REVOKE}, as it was written.
 *
 * @param privileges empty for {@code ALL}
 */
record PrivilegeClause(Optional<Set<Privilege>> privileges, PrivilegeLevel level) {
  boolean includes(Privilege privilege) {
    return privileges.map(listed -> listed.contains(privilege)).orElse(true);
  }

  Set<UserAccount.Grant> grants(GrantScope scope) {
    return privileges
        .map(listed -> listed.stream().map(scope::grant).collect(Collectors.toSet()))
        .orElseGet(scope::all);
  }

  /** Returns the object as it was written, in the session's namespace if it has none. */
  GrantScope written(StatementContext context) {
    if (level instanceof PrivilegeLevel.Table table) {
      TableName validated = new TableName(orCurrent(table.database(), context), table.name());
      return new GrantScope(validated.namespace(), table.name());
    }
    if (level instanceof PrivilegeLevel.Database database) {
      TableName validated = new TableName(orCurrent(database.name(), context), "*");
      return new GrantScope(validated.namespace(), "");
    }
    return GrantScope.CLUSTER;
  }

  private static String orCurrent(Optional<String> database, StatementContext context) {
    return database
        .or(context.session()::database)
        .orElseThrow(
            () ->
                SqlError.NO_DATABASE_SELECTED.exception(
                    "No database is selected. Write the namespace before the table, or run USE."));
  }

  /**
   * Returns the object with the catalog's spelling, or as it was written if it does not exist.
   *
   * @param tableRequired whether a missing table is an error
   */
  GrantScope resolve(StatementContext context, boolean tableRequired) {
    GrantScope written = written(context);
    if (level instanceof PrivilegeLevel.Global) {
      return written;
    }
    TransactionalReader catalog = context.await(context.engine().client().snapshot());
    List<String> namespaces = context.await(CatalogNames.namespaces(catalog));
    String space =
        unique(CatalogNames.candidates(namespaces, written.namespace()))
            .orElse(written.namespace());
    if (level instanceof PrivilegeLevel.Database) {
      return new GrantScope(space, "");
    }
    TableName name = new TableName(space, written.table());
    Optional<TableName> found = unique(context.await(CatalogNames.spellings(catalog, name)));
    if (found.isEmpty() && tableRequired) {
      throw SqlError.UNKNOWN_TABLE.exception(
          "Table '%s' doesn't exist. Create it first, or also grant CREATE.", name);
    }
    return new GrantScope(space, found.orElse(name).name());
  }

  private static <T> Optional<T> unique(List<T> spellings) {
    if (spellings.size() > 1) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "The name matches each of %s. Use the exact spelling.", spellings);
    }
    return spellings.stream().findFirst();
  }
}
