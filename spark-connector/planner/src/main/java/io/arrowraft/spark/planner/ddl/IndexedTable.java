package io.arrowraft.spark.planner.ddl;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.analysis.IndexAlreadyExistsException;
import org.apache.spark.sql.catalyst.analysis.NoSuchIndexException;
import org.apache.spark.sql.catalyst.util.QuotingUtils;
import org.apache.spark.sql.connector.catalog.index.SupportsIndex;
import org.apache.spark.sql.connector.catalog.index.TableIndex;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Option;

/**
 * A table that supports Spark's index DDL, such as {@code CREATE INDEX i ON t (a) OPTIONS (unique =
 * true)}.
 */
public interface IndexedTable extends SupportsIndex {
  /** The option that makes an index unique. */
  String UNIQUE = "unique";

  /** Returns the schema as of the time Spark loaded the table. */
  TableSchema tableSchema();

  /** Applies a schema change and waits until all clients use the new schema. */
  void change(SchemaChange change);

  @Override
  default void createIndex(
      String index,
      NamedReference[] columns,
      Map<NamedReference, Map<String, String>> ofColumns,
      Map<String, String> options)
      throws IndexAlreadyExistsException {
    Map<String, String> all = new TreeMap<>(options);
    ofColumns.forEach(
        (column, own) -> own.forEach((key, value) -> all.put(column + "." + key, value)));
    boolean unique = isUnique(index, all);
    if (indexExists(index)) {
      throw new IndexAlreadyExistsException(index, name(), Option.empty());
    }
    change(new SchemaChange.AddIndex(index, unique, KeyConstraint.names(columns)));
  }

  /** Returns whether the options of an index make it unique, and rejects any other option. */
  static boolean isUnique(String index, Map<String, String> options) {
    Map<String, String> unknown = new TreeMap<>(new CaseInsensitiveStringMap(options));
    unknown.replaceAll((option, value) -> value.toLowerCase(Locale.ROOT));
    boolean unique = unknown.remove(UNIQUE, "true");
    unknown.remove(UNIQUE, "false");
    unknown.remove(PROP_TYPE, "btree");
    if (!unknown.isEmpty()) {
      throw TableProperties.invalid(
          "Index "
              + index
              + " has unsupported options "
              + unknown
              + ". Only OPTIONS (unique = true) is supported.");
    }
    return unique;
  }

  @Override
  default void dropIndex(String index) throws NoSuchIndexException {
    if (!indexExists(index)) {
      throw new NoSuchIndexException(index, name(), Option.empty());
    }
    change(new SchemaChange.DropIndex(index));
  }

  @Override
  default boolean indexExists(String index) {
    return tableSchema().index(index).isPresent();
  }

  @Override
  default TableIndex[] listIndexes() {
    return tableSchema().indexes().stream()
        .filter(index -> index.state().reads())
        .map(this::describe)
        .toArray(TableIndex[]::new);
  }

  private TableIndex describe(IndexSchema index) {
    Properties options = new Properties();
    options.setProperty(UNIQUE, Boolean.toString(index.unique()));
    NamedReference[] columns =
        TableProperties.columnsOf(tableSchema(), index).stream()
            .map(name -> Expressions.column(QuotingUtils.quoteIdentifier(name)))
            .toArray(NamedReference[]::new);
    return new TableIndex(index.name(), "", columns, Map.of(), options);
  }
}
