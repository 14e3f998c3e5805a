package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.VariantVal;

/** Translates constants and conditionals of the type VARIANT, which connector expressions lack. */
final class VariantNodes {
  private VariantNodes() {}

  static void addTo(NodeTranslations nodes) {
    nodes.add(Literal.class, VariantNodes::constant);
    nodes.add(If.class, (node, translator) -> conditional("CASE_WHEN", node, translator));
    nodes.add(CaseWhen.class, (node, translator) -> conditional("CASE_WHEN", node, translator));
    nodes.add(Coalesce.class, (node, translator) -> conditional("COALESCE", node, translator));
  }

  private static Expression constant(Literal literal, CatalystExpressions translator) {
    if (literal.value() instanceof VariantVal variant) {
      NotPushableException.unless(
          variant.getMetadata().length + variant.getValue().length <= PlanCodec.VARIANT_BYTES_MAX,
          "a JSON constant is too large");
      return Expression.Literal.of(
          DataType.VARIANT, Variant.wrap(variant.getMetadata(), variant.getValue()));
    } else if (literal.value() == null) {
      return Expression.Literal.nullOf(CatalystExpressions.resultType(literal));
    }
    return translator.byConnectorExpression(literal);
  }

  private static Expression conditional(
      String name,
      org.apache.spark.sql.catalyst.expressions.Expression node,
      CatalystExpressions translator) {
    return node.dataType() instanceof VariantType
        ? translator.operator(name, node, /* failOnError= */ true)
        : translator.byConnectorExpression(node);
  }
}
