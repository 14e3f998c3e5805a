package io.arrowraft.sql.bind.analysis;

import io.arrowraft.sql.catalog.StoredRelation;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Resolves the names of one statement, checks the user's privileges, and records both for the later
 * executions of the plan. A privilege is checked before anything about its table is revealed.
 */
public final class Relations {
  /** The catalog name that a name of three parts must have: the one in the connector's manual. */
  static final String CATALOG = "tikv";

  /** A privilege that every execution of a plan needs. */
  public record Requirement(Privilege privilege, TableName table) {
    public void check(SqlUser user) {
      user.require(privilege, table.namespace(), table.name());
    }
  }

  private final StatementContext context;
  private final Map<TableName, StoredRelation> found = new LinkedHashMap<>();
  private final Set<Requirement> requirements = new LinkedHashSet<>();
  private final List<TableSchema> tables = new ArrayList<>();
  private boolean cacheable = true;
  private boolean readsSystemTables;

  public Relations(StatementContext context) {
    this.context = context;
  }

  public List<StoredRelation> dependencies() {
    return List.copyOf(found.values());
  }

  public List<Requirement> requirements() {
    return List.copyOf(requirements);
  }

  public List<TableSchema> tables() {
    return List.copyOf(tables);
  }

  /** Returns false if the plan contains something that only this execution may use. */
  public boolean isCacheable() {
    return cacheable;
  }

  public void preventCaching() {
    cacheable = false;
  }

  public void require(Privilege privilege, TableName table) {
    Requirement requirement = new Requirement(privilege, table);
    requirement.check(context.session().user());
    requirements.add(requirement);
  }

  /** Completes a name with the namespace in which unqualified names are resolved. */
  public static TableName qualify(List<String> parts, Optional<String> namespace) {
    String table = parts.get(parts.size() - 1);
    if (parts.size() == 1 && namespace.isEmpty()) {
      throw SqlError.NO_DATABASE_SELECTED.exception(
          "No database is selected for table '%s'. Run USE, or write database.table.", table);
    }
    if (parts.size() > (parts.get(0).equalsIgnoreCase(CATALOG) ? 3 : 2)) {
      throw unknown(String.join(".", parts), null);
    }
    try {
      return new TableName(
          parts.size() == 1 ? namespace.get() : parts.get(parts.size() - 2), table);
    } catch (SchemaException invalid) {
      throw unknown(String.join(".", parts), invalid);
    }
  }

  static SqlException unknown(String name, Throwable cause) {
    return new SqlException(SqlError.UNKNOWN_TABLE, "Table '" + name + "' doesn't exist", cause);
  }

  /** Makes a table visible without looking it up. */
  public void assume(TableSchema table) {
    found.put(table.tableName(), new StoredRelation.OfTable(table));
  }

  /** Returns a system table, which shows each user only its own objects. */
  LogicalPlan system(SystemRelation relation) {
    cacheable = false;
    readsSystemTables = true;
    return SystemTableRows.leaf(relation);
  }

  public boolean readsSystemTables() {
    return readsSystemTables;
  }

  /** Returns a table or view on which the user has a privilege. */
  public StoredRelation stored(TableName written, OptionalLong timestamp, Privilege privilege) {
    StoredRelation relation = timestamp.isEmpty() ? found.get(written) : null;
    if (relation == null) {
      relation = StoredRelation.find(written, timestamp, context).orElse(null);
    }
    require(privilege, relation == null ? written : relation.name());
    if (relation == null) {
      throw unknown(written.toString(), null);
    }
    if (timestamp.isPresent()) {
      cacheable = false;
    } else {
      found.put(written, relation);
    }
    if (relation instanceof StoredRelation.OfTable table && !tables.contains(table.schema())) {
      tables.add(table.schema());
    }
    return relation;
  }
}
