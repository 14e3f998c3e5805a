package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.cluster.ClusterCatalog;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.version.SupportedSpark;
import io.arrowraft.table.TableName;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.NoSuchNamespaceException;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.catalyst.analysis.NoSuchViewException;
import org.apache.spark.sql.catalyst.analysis.ViewAlreadyExistsException;
import org.apache.spark.sql.catalyst.util.CharVarcharUtils;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Relation;
import org.apache.spark.sql.connector.catalog.RelationCatalog;
import org.apache.spark.sql.connector.catalog.TableSummary;
import org.apache.spark.sql.connector.catalog.View;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Implements the view methods of Spark 4.2 for a catalog. On Spark 4.1, {@link SupportedSpark}
 * substitutes an empty interface for this one, so a catalog must not refer to its methods.
 */
public interface ViewSupport extends ConnectorCatalog, RelationCatalog {
  @Override
  default Relation loadRelation(Identifier identifier) throws NoSuchTableException {
    try {
      return loadTable(identifier);
    } catch (NoSuchTableException notATable) {
      return findView(identifier).orElseThrow(() -> notATable);
    }
  }

  @Override
  default View loadView(Identifier identifier) throws NoSuchViewException {
    return findView(identifier).orElseThrow(() -> new NoSuchViewException(identifier));
  }

  @Override
  default boolean viewExists(Identifier identifier) {
    return findView(identifier).isPresent();
  }

  private Optional<View> findView(Identifier identifier) {
    NameResolver names = names();
    return names
        .find(
            identifier,
            name ->
                names
                    .cluster()
                    .view(name, names.timestamp())
                    .map(view -> ServerView.adapt(this, name, view)))
        .map(this::toSpark);
  }

  /** Lists the views of a namespace, or all views if the namespace is empty. */
  @Override
  default Identifier[] listViews(String[] namespace) throws NoSuchNamespaceException {
    if (namespace.length > 0) {
      names().existingNamespace(namespace);
    }
    return names().views(namespace).stream().map(SparkIdentifiers::of).toArray(Identifier[]::new);
  }

  /** Lists tables and views in name order, without loading each table as Spark would. */
  @Override
  default TableSummary[] listRelationSummaries(String[] namespace) throws NoSuchNamespaceException {
    return Stream.concat(
            Arrays.stream(listTables(namespace))
                .map(table -> TableSummary.of(table, TableSummary.MANAGED_TABLE_TYPE)),
            Arrays.stream(listViews(namespace))
                .map(view -> TableSummary.of(view, TableSummary.VIEW_TABLE_TYPE)))
        .sorted(
            Comparator.comparing(
                each -> each.identifier().namespace()[0] + "/" + each.identifier().name()))
        .toArray(TableSummary[]::new);
  }

  @Override
  default View createView(Identifier identifier, View view) throws ViewAlreadyExistsException {
    if (KeyValueView.isNamed(identifier)
        || !stored().createView(names().newName(identifier), fromSpark(view))) {
      throw new ViewAlreadyExistsException(identifier);
    }
    return view;
  }

  @Override
  default View replaceView(Identifier identifier, View view) throws NoSuchViewException {
    if (!replace(identifier, view)) {
      throw new NoSuchViewException(identifier);
    }
    return view;
  }

  @Override
  default View createOrReplaceView(Identifier identifier, View view)
      throws ViewAlreadyExistsException {
    try {
      return replace(identifier, view) ? view : createView(identifier, view);
    } catch (ViewAlreadyExistsException taken) {
      // Another session may have created the view in the meantime.
      if (replace(identifier, view)) {
        return view;
      }
      throw taken;
    }
  }

  private boolean replace(Identifier identifier, View view) {
    return names()
        .resolve(identifier)
        .filter(name -> stored().replaceView(name, replacement(name, fromSpark(view))))
        .isPresent();
  }

  /**
   * To change a property, Spark passes back the loaded view, which {@link ServerView} has adapted.
   */
  private ViewDefinition replacement(TableName name, ViewDefinition given) {
    return ViewConditions.of(given)
        .flatMap(adapted -> names().cluster().view(name, OptionalLong.empty()))
        .map(
            old ->
                new ViewDefinition(
                    old.query(),
                    old.columns(),
                    old.queryColumns(),
                    given.schemaMode(),
                    old.catalog(),
                    old.namespace(),
                    old.settings(),
                    given.properties()))
        .orElse(given);
  }

  @Override
  default boolean dropView(Identifier identifier) {
    return names().resolve(identifier).filter(stored()::dropView).isPresent();
  }

  @Override
  default void renameView(Identifier from, Identifier to)
      throws NoSuchViewException, ViewAlreadyExistsException {
    NameResolver names = names();
    TableName source = names.resolve(from).orElseThrow(() -> new NoSuchViewException(from));
    TableName target = names.newName(to);
    if (names.isTaken(source, target)) {
      throw new ViewAlreadyExistsException(SparkIdentifiers.of(target));
    }
    if (!stored().renameView(source, target)) {
      throw new NoSuchViewException(from);
    }
  }

  private ClusterCatalog stored() {
    return names().cluster().catalog();
  }

  private ViewDefinition fromSpark(View view) {
    return new ViewDefinition(
        view.queryText(),
        new StructType(
                Stream.of(view.schema().fields())
                    .map(ViewSupport::storable)
                    .toArray(StructField[]::new))
            .json(),
        List.of(view.queryColumnNames()),
        Optional.ofNullable(view.schemaMode()),
        Optional.ofNullable(view.currentCatalog()).filter(catalog -> !catalog.equals(name())),
        List.of(view.currentNamespace()),
        view.sqlConfigs(),
        view.properties());
  }

  /**
   * Spark cannot parse the JSON that it writes for a collated CHAR or VARCHAR, unless the length is
   * in the metadata.
   */
  private static StructField storable(StructField column) {
    return column.dataType().existsRecursively(CollationCalls::isCollatedString)
        ? CharVarcharUtils.replaceCharVarcharWithStringInSchema(new StructType().add(column))
            .fields()[0]
        : column;
  }

  private View toSpark(ViewDefinition view) {
    return new View.Builder()
        .withQueryText(view.query())
        // Spark pads the operands of a comparison only if a CHAR is described by metadata.
        .withSchema(CharVarcharUtils.replaceCharVarcharWithStringInSchema(ViewSchema.of(view)))
        .withQueryColumnNames(view.queryColumns().toArray(String[]::new))
        .withSchemaMode(view.schemaMode().orElse(null))
        .withCurrentCatalog(view.catalog().orElse(name()))
        .withCurrentNamespace(view.namespace().toArray(String[]::new))
        .withSqlConfigs(view.settings())
        .withProperties(view.properties())
        .build();
  }
}
