package io.arrowraft.sql.command.ddl.view;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.ViewConditions;
import io.arrowraft.sql.bind.analysis.MappedColumnUses;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.expression.collation.CollationRule;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.collation.Collation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Derives the {@link ViewConditions} of a new view. */
final class ViewInputs {
  private ViewInputs() {}

  /** Returns the conditions for the resolved plan of the text that Spark runs. */
  static ViewConditions conditionsOf(SchemaExecutor schemas, LogicalPlan query) {
    Set<ViewConditions.Input> inputs = new LinkedHashSet<>();
    for (String relation : ViewQuery.relations(query)) {
      String[] parts = relation.split("\\.", 2);
      TableName name = new TableName(parts[0], parts[1]);
      schemas
          .catalog()
          .view(name)
          .ifPresent(view -> inputs.add(ViewConditions.Input.ofView(name, view)));
    }
    MappedColumnUses uses = new MappedColumnUses(query);
    List<Attribute> output = Trees.list(query.output());
    Set<MappedColumnUses.Source> columns = columnsReadBy(query);
    columns.addAll(uses.unsafe());
    for (MappedColumnUses.Source source : columns) {
      List<Integer> positions =
          IntStream.range(0, output.size())
              .filter(position -> uses.sourceOf(output.get(position)).equals(Optional.of(source)))
              .boxed()
              .toList();
      inputs.add(
          new ViewConditions.Input(
              source.table(),
              source.column().name(),
              ViewConditions.signatureOf(source.column()),
              uses.unsafe().contains(source),
              positions));
    }
    return new ViewConditions(
        CollationRule.unknownToSpark(query).map(Collation::sqlName), List.copyOf(inputs));
  }

  private static Set<MappedColumnUses.Source> columnsReadBy(LogicalPlan query) {
    Set<ExprId> read =
        Stream.concat(
                Trees.list(query.output()).stream(),
                Trees.nodesWithSubqueries(query, LogicalPlan.class).stream()
                    .filter(node -> !node.children().isEmpty())
                    .flatMap(node -> Trees.expressions(node, Attribute.class).stream()))
            .map(Attribute::exprId)
            .collect(Collectors.toSet());
    Set<MappedColumnUses.Source> columns = new LinkedHashSet<>();
    for (DataSourceV2Relation relation :
        Trees.nodesWithSubqueries(query, DataSourceV2Relation.class)) {
      if (relation.table() instanceof SqlTable stored) {
        TableSchema table = stored.tableSchema();
        Trees.list(relation.output()).stream()
            .filter(column -> read.contains(column.exprId()))
            .flatMap(column -> table.column(column.name()).stream())
            .forEach(column -> columns.add(new MappedColumnUses.Source(table.tableName(), column)));
      }
    }
    return columns;
  }
}
