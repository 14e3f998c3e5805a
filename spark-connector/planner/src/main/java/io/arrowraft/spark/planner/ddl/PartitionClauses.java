package io.arrowraft.spark.planner.ddl;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.Partitioning;
import io.arrowraft.table.Partitioning.Kind;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.connector.expressions.ClusterByTransform;
import org.apache.spark.sql.connector.expressions.FieldReference;
import org.apache.spark.sql.connector.expressions.LogicalExpressions;
import org.apache.spark.sql.connector.expressions.NamedReference;
import org.apache.spark.sql.connector.expressions.Transform;
import scala.jdk.javaapi.CollectionConverters;

/** Converts between Spark's partition transforms and a table's {@link Partitioning}. */
public final class PartitionClauses {
  private static final String CLUSTER_BY = "cluster_by";

  private PartitionClauses() {}

  /** Returns the transforms that Spark displays and compares with those of a write. */
  public static Transform[] of(TableSchema table) {
    List<NamedReference> columns =
        Partitioning.columnsOf(table).stream()
            .map(column -> FieldReference.column(column.name()))
            .toList();
    return table.properties().containsKey(Kind.CLUSTERED.property())
        ? new Transform[] {new ClusterByTransform(CollectionConverters.asScala(columns).toList())}
        : columns.stream().map(LogicalExpressions::identity).toArray(Transform[]::new);
  }

  /** Returns the properties of a new table, extended by the one that records its clause. */
  static Map<String, String> addTo(Map<String, String> properties, Transform[] transforms) {
    Map<String, String> all = new TreeMap<>(properties);
    List<String> columns = new ArrayList<>();
    Kind kind = Kind.PARTITIONED;
    for (Transform transform : transforms) {
      if (transform.name().equals(CLUSTER_BY)) {
        kind = Kind.CLUSTERED;
      } else if (!transform.name().equals("identity")) {
        throw CreateTableTranslator.unsupported(
            "The partition transform %s is not supported. Use CLUSTER BY (%s) instead: rows are kept in order and split into regions automatically."
                .formatted(
                    transform.describe(),
                    String.join(", ", KeyConstraint.names(transform.references()))));
      }
      columns.addAll(names(transform.references()));
    }
    if (!columns.isEmpty()) {
      all.keySet().removeIf(Partitioning::isProperty);
      all.put(kind.property(), clause(kind, columns).value());
    }
    return all;
  }

  private static Partitioning clause(Kind kind, List<String> columns) {
    try {
      return new Partitioning(kind, columns);
    } catch (SchemaException invalid) {
      throw TikvException.wrap(TikvException.Code.INVALID_REQUEST, invalid);
    }
  }

  private static List<String> names(NamedReference[] columns) {
    for (NamedReference column : columns) {
      if (column.fieldNames().length > 1) {
        throw CreateTableTranslator.unsupported(
            "Cannot partition or cluster a table by the nested field "
                + column.describe()
                + ". Store the field in a top-level column and use that column.");
      }
    }
    return KeyConstraint.names(columns);
  }

  /**
   * Translates {@code ALTER TABLE ... CLUSTER BY}. The key of an existing table cannot change, so
   * the new columns get an index.
   */
  static List<SchemaChange.Action> recluster(TableSchema table, NamedReference[] references) {
    Partitioning wanted = clause(Kind.CLUSTERED, names(references));
    Optional<Partitioning> before = Partitioning.of(table.properties());
    if (before
        .map(old -> old.kind() == Kind.CLUSTERED && old.value().equalsIgnoreCase(wanted.value()))
        .orElse(references.length == 0)) {
      return List.of();
    }
    if (before.filter(old -> old.kind() == Kind.PARTITIONED).isPresent()
        || (table.primaryKeyColumns().isEmpty() && !table.keyColumns().isEmpty())) {
      throw CreateTableTranslator.unsupported(
          "Cannot change the partitioning or clustering columns of table %1$s in place. Use CREATE INDEX, or rewrite it with REPLACE TABLE %1$s CLUSTER BY (...) AS SELECT * FROM %1$s."
              .formatted(table.tableName()));
    }
    String index = Kind.CLUSTERED.index();
    List<SchemaChange.Action> changes = new ArrayList<>();
    if (before.isPresent() && table.index(index).isPresent()) {
      changes.add(new SchemaChange.DropIndex(index));
    }
    if (references.length > 0) {
      // Validates the columns before anything changes.
      SchemaStep.addIndex(table, "validated_" + index, false, wanted.columns());
      if (!wanted.isPrefixOf(TableProperties.keyOf(table))) {
        changes.add(new SchemaChange.AddIndex(index, false, wanted.columns()));
      }
    }
    changes.add(
        new SchemaChange.Edit(
            List.of(
                new SchemaEdit.Property(
                    Kind.CLUSTERED.property(),
                    Optional.of(wanted.value()).filter(list -> !list.isEmpty())))));
    return changes;
  }
}
