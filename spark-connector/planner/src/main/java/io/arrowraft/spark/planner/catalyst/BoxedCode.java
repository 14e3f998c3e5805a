package io.arrowraft.spark.planner.catalyst;

import java.util.List;
import java.util.function.IntPredicate;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.codegen.CodeBlock;
import org.apache.spark.sql.catalyst.expressions.codegen.CodeGenerator;
import org.apache.spark.sql.catalyst.expressions.codegen.CodegenContext;
import org.apache.spark.sql.catalyst.expressions.codegen.ExprCode;
import org.apache.spark.sql.catalyst.expressions.codegen.FalseLiteral$;

/** Generates the code of expressions that compute their result in an ordinary Java method. */
public final class BoxedCode {
  private BoxedCode() {}

  /**
   * Passes the values of a node's children to its public method {@code Object call(Object[])}.
   * Unlike Spark's {@code CodegenFallback}, this keeps the operator in its generated stage.
   *
   * @param propagatesNull whether NULL at a position makes the result NULL
   */
  public static ExprCode ofCall(
      Expression node, IntPredicate propagatesNull, CodegenContext context, ExprCode result) {
    List<Expression> arguments = List.copyOf(Trees.list(node.children()));
    String values = context.freshName("arguments");
    StringBuilder code =
        new StringBuilder("Object[] %s = new Object[%s];\n".formatted(values, arguments.size()));
    for (int i = 0; i < arguments.size(); i++) {
      ExprCode argument = arguments.get(i).genCode(context);
      String onNull = propagatesNull.test(i) ? values + " = null;" : "";
      code.append(
          """
          if (%1$s != null) {
            %2$s
            if (%3$s) { %4$s } else { %1$s[%5$s] = %6$s; }
          }
          """
              .formatted(values, argument.code(), argument.isNull(), onNull, i, argument.value()));
    }
    String call = context.addReferenceObj("call", node, null);
    return ofObject(
        node,
        code.toString(),
        "%1$s == null ? null : %2$s.call(%1$s)".formatted(values, call),
        context,
        result);
  }

  /**
   * Runs statements, and takes a node's result from a Java expression of the type {@code Object}.
   */
  public static ExprCode ofObject(
      Expression node, String statements, String object, CodegenContext context, ExprCode result) {
    String text =
        """
        %1$s
        Object %2$s = %3$s;
        boolean %4$s = %2$s == null;
        %5$s %6$s = %7$s;
        if (!%4$s) {
          %6$s = (%8$s) %2$s;
        }
        """
            .formatted(
                statements,
                context.freshName("boxed"),
                object,
                result.isNull(),
                CodeGenerator.javaType(node.dataType()),
                result.value(),
                CodeGenerator.defaultValue(node.dataType(), false),
                CodeGenerator.boxedType(node.dataType()));
    return new ExprCode(
        new CodeBlock(Trees.seq(List.of(text)), Trees.seq(List.of())),
        node.nullable() ? result.isNull() : FalseLiteral$.MODULE$,
        result.value());
  }
}
