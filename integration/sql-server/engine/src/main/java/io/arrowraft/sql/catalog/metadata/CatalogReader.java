package io.arrowraft.sql.catalog.metadata;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads namespaces, tables and views from one snapshot, which is independent of the session's
 * transaction. Names are matched regardless of case. Lists contain only what the user can see.
 * Confined to the statement's thread.
 */
public final class CatalogReader {
  private final StatementContext context;
  private final Tables tables;
  private final SnapshotReader snapshot;
  private final Map<TableName, Optional<TableSchema>> schemas = new HashMap<>();
  private List<String> namespaces;

  public CatalogReader(StatementContext context) {
    this.context = context;
    this.tables = context.engine().client().tables();
    AsyncClient client = context.engine().client();
    this.snapshot =
        context
            .reads()
            .pinnedByLock()
            .map(client::snapshotAt)
            .orElseGet(() -> context.await(client.snapshot()));
  }

  /** Lists the namespaces, sorted by name. */
  public List<String> namespaces() {
    return allNamespaces().stream()
        .filter(name -> !TableName.isTemporary(name) && user().canSee(name, null))
        .toList();
  }

  /** Lists the tables of a namespace, given as it is stored, sorted by name. */
  public List<TableName> tables(String namespace) {
    return visible(context.await(CatalogNames.tables(snapshot, namespace)));
  }

  /** Lists the views of a namespace, given as it is stored, sorted by name. */
  public List<TableName> views(String namespace) {
    return visible(context.await(CatalogNames.views(snapshot, namespace)));
  }

  /** Returns the stored name of a namespace, if it exists. Checks no privileges. */
  public Optional<String> namespace(String written) {
    return only(written, CatalogNames.candidates(allNamespaces(), written));
  }

  /** Returns the current namespace of the session, and fails if there is none. */
  public String currentNamespace() {
    return context
        .session()
        .database()
        .orElseThrow(
            () ->
                SqlError.NO_DATABASE_SELECTED.exception(
                    "No database selected. Run USE, or qualify the name with its database."));
  }

  /**
   * Returns the stored name of the table or view that a name of one or two parts refers to. If
   * there is none, returns the name that a new table would get. Checks no privileges.
   */
  public TableName resolve(List<String> parts) {
    return context.session().temporaryTables().resolve(resolvePermanent(parts));
  }

  /** Like {@link #resolve}, but ignores temporary tables. */
  public TableName resolvePermanent(List<String> parts) {
    if (parts.size() == 3 && parts.get(0).equalsIgnoreCase(SessionlessSpark.CATALOG)) {
      return resolvePermanent(parts.subList(1, 3));
    }
    if (parts.size() > 2) {
      throw SqlError.UNSUPPORTED.exception(
          "The name %s has too many parts. Use database.table.", String.join(".", parts));
    }
    String namespace = parts.size() == 1 ? currentNamespace() : parts.get(0);
    TableName written;
    try {
      written = new TableName(namespace(namespace).orElse(namespace), parts.get(parts.size() - 1));
    } catch (SchemaException invalid) {
      throw new SqlException(SqlError.INVALID_TABLE_NAME, invalid.getMessage(), invalid);
    }
    if (written.isTemporary()) {
      // A foreign key to such a table would prevent its removal.
      throw SqlError.INVALID_TABLE_NAME.exception(
          "Database '%s' is reserved for a temporary table. Use the name with which the table was created.",
          namespace);
    }
    return only(written, context.await(CatalogNames.spellings(snapshot, written))).orElse(written);
  }

  /** Returns the table with exactly this name. Checks no privileges. */
  public Optional<TableSchema> table(TableName name) {
    return schemas.computeIfAbsent(name, this::read);
  }

  /** Like {@link #table}, but fails if there is no such table. */
  public TableSchema existingTable(TableName name) {
    return table(name).orElseThrow(() -> notATable(name));
  }

  /** Reads the tables that {@link #tables} lists. */
  List<TableSchema> schemas(String namespace) {
    List<TableSchema> all =
        context.await(CatalogNames.schemas(snapshot, namespace)).stream()
            .filter(table -> isVisible(table.tableName()))
            .toList();
    all.forEach(table -> schemas.put(table.tableName(), Optional.of(table)));
    return all;
  }

  /** Returns the view with exactly this name. Checks no privileges. */
  public Optional<ViewDefinition> view(TableName name) {
    return context.await(tables.views().find(snapshot, name));
  }

  private SqlException notATable(TableName name) {
    return view(name).isPresent()
        ? SqlError.WRONG_OBJECT.exception(
            "'%s' is a view, but the statement requires a table.", name)
        : SqlError.UNKNOWN_TABLE.exception("Table '%s' doesn't exist", name);
  }

  private Optional<TableSchema> read(TableName name) {
    try {
      return Optional.of(context.await(tables.schema(snapshot, name)));
    } catch (InvalidRequestException rejected) {
      if (rejected.code() == ErrorCode.UNKNOWN_TABLE
          || rejected.code() == ErrorCode.UNKNOWN_NAMESPACE) {
        return Optional.empty();
      }
      throw rejected;
    }
  }

  private List<String> allNamespaces() {
    if (namespaces == null) {
      namespaces = context.await(CatalogNames.namespaces(snapshot));
    }
    return namespaces;
  }

  private List<TableName> visible(List<TableName> names) {
    return names.stream().filter(this::isVisible).toList();
  }

  boolean isVisible(TableName name) {
    return user().canSee(name.namespace(), name.name());
  }

  private SqlUser user() {
    return context.session().user();
  }

  private static <T> Optional<T> only(T written, List<T> found) {
    if (found.size() > 1) {
      throw SqlError.INVALID_TABLE_NAME.exception(
          "The name %s is ambiguous: it could refer to any of %s. Write it in its exact case.",
          written, found);
    }
    return found.stream().findFirst();
  }

  /** Returns whether the binlog contains the changes of a namespace. */
  public boolean isLogged(String namespace) {
    return new StoredBinlog(context.engine().client(), snapshot).isLogged(namespace);
  }

  /** Returns the name of the collation that the new tables of a namespace inherit. */
  public String collationOf(String namespace) {
    return InformationSchema.isNamed(namespace)
        ? MySqlCollations.BINARY
        : MySqlCollations.ofDatabase(context.await(Namespaces.require(snapshot, namespace)));
  }
}
