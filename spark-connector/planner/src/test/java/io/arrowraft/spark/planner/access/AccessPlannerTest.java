package io.arrowraft.spark.planner.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.options.IndexChoice;
import io.arrowraft.spark.planner.pushdown.NestedColumns;
import io.arrowraft.spark.planner.pushdown.ScanPlan;
import io.arrowraft.spark.planner.pushdown.TikvOrder;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests the access path choices that need no request to the cluster. */
class AccessPlannerTest {
  private static final TableSchema PEOPLE =
      TableSchema.builder(7, TableName.parse("a.people"))
          .required("id", DataType.BIGINT)
          .column("seat", DataType.BIGINT)
          .primaryKey("id")
          .index("by_seat", true, "seat")
          .build();

  private static List<Expression> isFive(int column) {
    return List.of(
        Expression.predicate(
            ScalarFunction.EQUAL,
            Expression.column(column, DataType.BIGINT),
            Expression.Literal.of(5)));
  }

  private static AccessPath choose(TableSchema schema, List<Expression> conditions, String choice) {
    Plan plan =
        ScanPlan.columns(
            schema,
            NestedColumns.outputs(TableMapping.stored(schema), List.of(0), Map.of()),
            conditions,
            TikvOrder.NONE,
            OptionalInt.empty());
    return new AccessPlanner(
            schema,
            conditions,
            PlanRequest.of(plan),
            new ScanEstimates(new RegionLookups(unusedCluster()), schema, conditions))
        .choose(new IndexChoice(choice));
  }

  @Test
  void estimatesOneRowForUniqueKeyLookup() {
    for (int column = 0; column < 2; column++) {
      AccessPath path = choose(PEOPLE, isFive(column), "auto");
      assertThat(path.index().isPresent()).isEqualTo(column == 1);
      assertThat(
              new ScanEstimates(new RegionLookups(unusedCluster()), PEOPLE, isFive(column))
                  .filtered(path, 1)
                  .size()
                  .rows())
          .isOne();
    }
  }

  @Test
  void ignoresIndexThatIsNotPublic() {
    for (SchemaState state :
        List.of(SchemaState.DELETE_ONLY, SchemaState.WRITE_ONLY, SchemaState.BACKFILL)) {
      TableSchema changing =
          new TableSchema(
              7,
              PEOPLE.tableName(),
              2,
              PEOPLE.columns(),
              PEOPLE.primaryKey(),
              List.of(PEOPLE.indexes().get(0).withState(state)),
              SchemaState.PUBLIC);
      assertThat(choose(changing, isFive(1), "auto").index()).isEmpty();
      assertThatThrownBy(() -> choose(changing, isFive(1), "by_seat"))
          .hasMessageContaining("no index 'by_seat' that is readable");
    }
  }

  private static ReadableCluster unusedCluster() {
    return (ReadableCluster)
        Proxy.newProxyInstance(
            ReadableCluster.class.getClassLoader(),
            new Class<?>[] {ReadableCluster.class},
            (proxy, method, arguments) -> {
              throw new AssertionError("Unexpected request: " + method.getName());
            });
  }
}
