package io.arrowraft.sql.write;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.client.internal.table.schema.CatalogNames;
import io.arrowraft.client.internal.txn.SnapshotReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.metadata.TableKey;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The back-references from a parent table to the tables whose enforced foreign keys refer to it.
 * Each is a property of the parent, such as {@code referenced-by.shop.orders}. Adding one changes
 * the parent's schema version, so no transaction that is unaware of it can commit afterwards.
 *
 * <p>A back-reference must be added before its foreign key, and removed after it. One without a
 * foreign key is harmless, so DDL that fails in between needs no recovery.
 */
public final class ForeignKeyReferences {
  private static final String PREFIX = TableKey.BACK_REFERENCE_PREFIX;

  /** An enforced foreign key and the table that has it. */
  public record Referrer(TableSchema child, ForeignKey key) {}

  private final StatementContext context;
  private final AsyncClient client;

  public ForeignKeyReferences(StatementContext context) {
    this.context = context;
    this.client = context.engine().client();
  }

  /** Returns whether the session has {@code foreign_key_checks} on. */
  public static boolean areChecked(StatementContext context) {
    return ((Number) context.session().variable("@@foreign_key_checks").value()).longValue() != 0;
  }

  /** Returns whether a table property is a back-reference, which users should not see. */
  public static boolean isProperty(String name) {
    return name.startsWith(PREFIX);
  }

  /** Returns the foreign keys of a table that SQL sessions enforce. */
  public static List<ForeignKey> enforcedKeys(TableSchema table) {
    List<ForeignKey> keys = new ArrayList<>();
    for (var constraint : table.constraints()) {
      if (constraint instanceof ForeignKey key && key.actions().isPresent()) {
        keys.add(key);
      }
    }
    return keys;
  }

  /** Returns the other tables that may refer to a table. */
  static List<TableName> children(TableSchema parent) {
    List<TableName> children = new ArrayList<>();
    for (String property : parent.properties().keySet()) {
      if (isProperty(property)) {
        children.add(TableName.parse(property.substring(PREFIX.length())));
      }
    }
    children.remove(parent.tableName());
    return children;
  }

  /**
   * Adds a back-reference. Call it before {@code child} is created with a foreign key, gains one,
   * or becomes the name of a table that has one. Does nothing if the parent does not exist.
   */
  public void add(TableName parent, TableName child) {
    if (!parent.equals(child)
        && current(parent).filter(schema -> !children(schema).contains(child)).isPresent()) {
      edit(parent, child, Optional.of("foreign key"));
    }
  }

  /** Removes a back-reference, unless {@code child} still has a foreign key to the parent. */
  public void removeIfUnused(TableName parent, TableName child) {
    if (current(parent).filter(schema -> children(schema).contains(child)).isPresent()
        && referrers(parent, List.of(child)).isEmpty()) {
      edit(parent, child, Optional.empty());
      // Another server may have added a foreign key while the back-reference still existed.
      if (!referrers(parent, List.of(child)).isEmpty()) {
        add(parent, child);
      }
    }
  }

  /**
   * Returns the back-references for a table that is about to be created, as table properties. It
   * reads the schemas of all tables, and is needed because {@code foreign_key_checks = 0} allows a
   * child to exist before its parent.
   */
  public Map<String, String> propertiesOfNewTable(TableName parent) {
    Map<String, String> properties = new TreeMap<>();
    Predicate<TableSchema> refers =
        child -> enforcedKeys(child).stream().anyMatch(key -> key.parent().equals(parent));
    for (TableSchema child :
        context.await(client.snapshot().thenCompose(now -> CatalogNames.schemas(now, refers)))) {
      properties.put(PREFIX + child.tableName(), "foreign key");
    }
    return properties;
  }

  /** Returns the foreign keys of other tables that currently refer to a table. */
  public List<Referrer> referrers(TableSchema parent) {
    return referrers(parent.tableName(), children(parent));
  }

  /**
   * Fails if the session checks foreign keys and another table refers to {@code parent}.
   *
   * @param verb what the statement does, such as "drop" or "truncate"
   * @param exempt the tables that the same statement drops
   */
  public void requireUnreferenced(TableSchema parent, String verb, Collection<TableName> exempt) {
    for (Referrer each : areChecked(context) ? referrers(parent) : List.<Referrer>of()) {
      if (!exempt.contains(each.child().tableName())) {
        throw SqlError.ROW_IS_REFERENCED.exception(
            "Cannot %s table %s, because foreign key %s of table %s refers to it. Drop the foreign key first, or set foreign_key_checks = 0.",
            verb, parent.tableName(), each.key().name(), each.child().tableName());
      }
    }
  }

  private List<Referrer> referrers(TableName parent, List<TableName> candidates) {
    List<Referrer> referrers = new ArrayList<>();
    for (TableName name : candidates) {
      for (TableSchema child : current(name).stream().toList()) {
        enforcedKeys(child).stream()
            .filter(key -> key.parent().equals(parent))
            .forEach(key -> referrers.add(new Referrer(child, key)));
      }
    }
    return referrers;
  }

  private void edit(TableName parent, TableName child, Optional<String> value) {
    List<SchemaEdit> edits = List.of(new SchemaEdit.Property(PREFIX + child, value));
    context.await(context.await(client.tables().edit(parent.toString(), edits)).done());
  }

  /** Returns the latest schema of a table, or empty if it does not exist. */
  Optional<TableSchema> current(TableName name) {
    SnapshotReader now = context.await(client.snapshot());
    try {
      return Optional.of(context.await(client.tables().schema(now, name)));
    } catch (InvalidRequestException rejected) {
      if (rejected.code() == ErrorCode.UNKNOWN_TABLE) {
        return Optional.empty();
      }
      throw rejected;
    }
  }
}
