package io.arrowraft.spark.catalog;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.spark.planner.ddl.FailingQuery;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.spark.planner.ddl.ViewSchema;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.analysis.NoSuchTableException;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Adapts a view that the SQL server has created to the current session. Unless its {@link
 * ViewConditions} hold, its query is replaced with one that fails.
 */
final class ServerView {
  private final ConnectorCatalog catalog;
  private final ViewDefinition view;
  private final ViewConditions conditions;
  private final Map<TableName, Optional<TableMapping>> tables = new HashMap<>();

  private ServerView(ConnectorCatalog catalog, ViewDefinition view, ViewConditions conditions) {
    this.catalog = catalog;
    this.view = view;
    this.conditions = conditions;
  }

  /** Returns a view of a Spark application unchanged. */
  static ViewDefinition adapt(ConnectorCatalog catalog, TableName name, ViewDefinition view) {
    return ViewConditions.of(view)
        .map(conditions -> new ServerView(catalog, view, conditions).definition(name))
        .orElse(view);
  }

  private ViewDefinition definition(TableName name) {
    Optional<String> failing =
        violation()
            .map(
                reason ->
                    FailingQuery.of(
                        "Cannot read view " + name + " in Spark: " + reason, view.queryColumns()));
    return new ViewDefinition(
        failing.orElse(view.query()),
        failing.isPresent() ? view.columns() : mappedColumns().json(),
        view.queryColumns(),
        view.schemaMode(),
        view.catalog(),
        view.namespace(),
        settings(),
        view.properties());
  }

  /** Returns the first condition that does not hold, with its remedy. */
  private Optional<String> violation() {
    if (conditions.collation().isPresent()) {
      return Optional.of(
          "it compares, groups or sorts strings under the collation %s, which Spark does not apply. Read it through the SQL server, or write it in Spark SQL."
              .formatted(conditions.collation().get()));
    }
    for (ViewConditions.Input input : conditions.inputs()) {
      String subject = input.describe();
      if (!currentSignature(input).equals(Optional.of(input.signature()))) {
        return Optional.of(
            subject + " has changed since the view was created. Re-create the view.");
      }
      if (input.needsStoredValues()
          && !table(input).orElseThrow().isStored(column(input).orElseThrow())) {
        return Optional.of(
            "it computes with %s, for which Spark sees other values than the SQL server. Set '%s%s' to 'all', or read it through the SQL server."
                .formatted(subject, TikvReadOptions.SESSION_PREFIX, ConnectorOption.NATIVE_TYPES));
      }
    }
    return Optional.empty();
  }

  private Optional<String> currentSignature(ViewConditions.Input input) {
    NameResolver names = catalog.names();
    return input.isView()
        ? names
            .find(
                SparkIdentifiers.of(input.relation()),
                name -> names.cluster().view(name, names.timestamp()))
            .map(ViewConditions::signatureOf)
        : column(input).map(ViewConditions::signatureOf);
  }

  /**
   * Spark casts to the view's types, which would turn a TINYINT(1) of 5 into true and then into 1.
   */
  private StructType mappedColumns() {
    StructField[] fields = ViewSchema.of(view).fields();
    for (ViewConditions.Input input : conditions.inputs()) {
      for (int position : input.outputs()) {
        DataType type = table(input).orElseThrow().field(column(input).orElseThrow()).dataType();
        fields[position] =
            new StructField(fields[position].name(), type, true, fields[position].metadata());
      }
    }
    return new StructType(fields);
  }

  /**
   * Spark analyzes a view only with its own settings, but the session's settings select the
   * mapping.
   */
  private Map<String, String> settings() {
    SQLConf session = SQLConf.get();
    Map<String, String> settings =
        new TreeMap<>(CollectionConverters.asJava(session.getAllConfs()));
    settings.keySet().removeIf(key -> !key.startsWith(TikvReadOptions.SESSION_PREFIX));
    settings.put(SQLConf.SESSION_LOCAL_TIMEZONE().key(), session.sessionLocalTimeZone());
    settings.putAll(view.settings());
    return settings;
  }

  private Optional<Column> column(ViewConditions.Input input) {
    return table(input).flatMap(mapping -> mapping.table().column(input.column()));
  }

  private Optional<TableMapping> table(ViewConditions.Input input) {
    return tables.computeIfAbsent(input.relation(), this::load);
  }

  private Optional<TableMapping> load(TableName name) {
    try {
      return Optional.of(((TikvTable) catalog.loadTable(SparkIdentifiers.of(name))).mapping());
    } catch (NoSuchTableException dropped) {
      return Optional.empty();
    }
  }
}
