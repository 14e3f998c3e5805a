package io.arrowraft.spark.write;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Ascending$;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NullsFirst$;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.RepartitionByExpression;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/**
 * The layout of an upsert into a table with a collated primary key. 'Ada' and 'ADA' are versions of
 * one row, so they must be adjacent in one task. The input is therefore distributed and sorted by
 * sort keys.
 *
 * <p>A write can request this from Spark only through a function of the table's catalog, which
 * aliases and some streams do not have. An optimizer rule applies the layout instead. Confined to
 * the statement's thread.
 */
public final class CollatedUpsertLayout {
  /** A write that may have such a layout. */
  public interface Holder {
    Optional<CollatedUpsertLayout> collatedLayout();
  }

  private final TableSchema table;
  private final WriteLayout layout;
  private boolean applied;

  private CollatedUpsertLayout(TableSchema table, WriteLayout layout) {
    this.table = table;
    this.layout = layout;
  }

  /** Returns empty if Spark can apply the layout itself. */
  static Optional<CollatedUpsertLayout> of(TableSchema table, WriteKind kind, WriteLayout layout) {
    boolean isCollated =
        layout.columns().stream()
            .anyMatch(name -> table.column(name).flatMap(Column::collation).isPresent());
    return kind instanceof WriteKind.Upsert && isCollated
        ? Optional.of(new CollatedUpsertLayout(table, layout))
        : Optional.empty();
  }

  /** Distributes and sorts the input of the write. Later calls return it unchanged. */
  public LogicalPlan applyOnce(LogicalPlan input) {
    if (applied) {
      return input;
    }
    applied = true;
    List<Expression> keys =
        layout.columns().stream().map(name -> keyOf(column(input, name))).toList();
    List<SortOrder> order =
        Stream.concat(keys.stream(), layout.sequence().map(name -> column(input, name)).stream())
            .map(
                key ->
                    new SortOrder(
                        key, Ascending$.MODULE$, NullsFirst$.MODULE$, Trees.seq(List.of())))
            .toList();
    LogicalPlan distributed =
        switch (layout.mode()) {
          case RANGE -> repartition(input, List.copyOf(order));
          case HASH -> repartition(input, keys);
          case AUTO, NONE -> input;
        };
    return new Sort(Trees.seq(order), false, distributed, Option.empty());
  }

  private LogicalPlan repartition(LogicalPlan input, List<Expression> keys) {
    Option<Object> tasks = layout.tasks() > 0 ? Option.apply(layout.tasks()) : Option.empty();
    return new RepartitionByExpression(Trees.seq(keys), input, tasks, Option.empty());
  }

  private static Attribute column(LogicalPlan input, String name) {
    return input.output().find(column -> column.name().equalsIgnoreCase(name)).get();
  }

  /** The columns of a stream have not been cast to the table's types yet. */
  private Expression keyOf(Attribute column) {
    Option<String> zone = Option.apply(SQLConf.get().sessionLocalTimeZone());
    return table
        .column(column.name())
        .flatMap(Column::collation)
        .map(
            collation ->
                CollationCalls.sortKeyOf(new Cast(column, DataTypes.StringType, zone), collation))
        .orElse(column);
  }

  void requireApplied() {
    if (!applied) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Cannot upsert into table %s: its collated primary key requires the connector's optimizer rules, which have not run. Start the write in the active Spark session, and do not exclude these rules."
              .formatted(table.tableName()));
    }
  }
}
