package io.arrowraft.sql.execute.route;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import io.arrowraft.sql.result.ArrowBatches;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.types.AtomicType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.VariantType;

/**
 * A plan whose result is the stores' Arrow batches: a scan below column selections and limits.
 *
 * @param columns for each result column, its position in the scan
 */
record ScanBatches(TikvScan scan, List<Integer> columns, long limit) {
  /** Returns empty if the plan has another shape, or if its rows must be converted. */
  static Optional<ScanBatches> of(LogicalPlan plan) {
    if (plan instanceof LocalLimit local) {
      return of(local.child());
    } else if (plan instanceof GlobalLimit global && global.limitExpr() instanceof Literal rows) {
      return of(global.child())
          .map(
              input ->
                  new ScanBatches(
                      input.scan, input.columns, Math.min(input.limit, (Integer) rows.value())));
    } else if (plan instanceof Project project) {
      List<Integer> selected =
          Trees.list(project.projectList()).stream()
              .map(column -> column instanceof Alias alias ? alias.child() : (Expression) column)
              .map(column -> Trees.indexOf(column, Trees.list(project.child().output())))
              .toList();
      return of(project.child())
          .filter(input -> !selected.contains(-1))
          .map(
              input ->
                  new ScanBatches(
                      input.scan, selected.stream().map(input.columns::get).toList(), input.limit));
    }
    List<Integer> all = IntStream.range(0, plan.output().size()).boxed().toList();
    return ScanRelations.scanOf(plan)
        .filter(scan -> scan.columnarSupportMode() == Scan.ColumnarSupportMode.SUPPORTED)
        .filter(scan -> plan.output().forall(column -> isFlat(column.dataType())))
        .map(scan -> new ScanBatches(scan, all, Long.MAX_VALUE));
  }

  /** The stores may return the parts of a nested value as separate vectors. */
  private static boolean isFlat(DataType type) {
    return type instanceof AtomicType && !(type instanceof VariantType);
  }

  ArrowBatches read(ScanRows source) {
    return new ArrowBatches() {
      private long remaining = limit;

      @Override
      public VectorSchemaRoot next() {
        List<FieldVector> vectors = remaining == 0 ? null : source.nextVectors();
        if (vectors == null) {
          return null;
        }
        VectorSchemaRoot batch = new VectorSchemaRoot(columns.stream().map(vectors::get).toList());
        if (batch.getRowCount() > remaining) {
          batch.setRowCount((int) remaining);
        }
        remaining -= batch.getRowCount();
        return batch;
      }
    };
  }
}
