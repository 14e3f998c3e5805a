package io.arrowraft.spark.extensions.workarounds;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.catalog.TableCatalog;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.connector.catalog.TableInfo;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A catalog that is unrelated to the connector, so that no workaround applies to it. Every name
 * resolves to a {@link PlainTable}. Spark instantiates this class by name.
 */
public final class PlainCatalog implements TableCatalog {
  /** The arguments of all calls to {@link #createTable}, which records them and fails. */
  final List<TableInfo> created = new ArrayList<>();

  private String name;

  @Override
  public void initialize(String catalogName, CaseInsensitiveStringMap options) {
    name = catalogName;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Table loadTable(Identifier identifier) {
    return new PlainTable(identifier.name());
  }

  @Override
  public Table loadTable(Identifier identifier, String version) {
    return new PlainTable(identifier.name() + "@" + version);
  }

  /** Returns false, so that Spark calls {@link #createTable} for any name. */
  @Override
  public boolean tableExists(Identifier identifier) {
    return false;
  }

  @Override
  public Table createTable(Identifier identifier, TableInfo info) {
    created.add(info);
    throw new UnsupportedOperationException("createTable");
  }

  @Override
  public Identifier[] listTables(String[] namespace) {
    throw new UnsupportedOperationException("listTables");
  }

  @Override
  public Table alterTable(Identifier identifier, TableChange... changes) {
    throw new UnsupportedOperationException("alterTable");
  }

  @Override
  public boolean dropTable(Identifier identifier) {
    throw new UnsupportedOperationException("dropTable");
  }

  @Override
  public void renameTable(Identifier from, Identifier to) {
    throw new UnsupportedOperationException("renameTable");
  }
}
