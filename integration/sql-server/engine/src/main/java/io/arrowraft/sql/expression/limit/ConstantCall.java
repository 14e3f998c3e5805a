package io.arrowraft.sql.expression.limit;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.apache.spark.sql.catalyst.expressions.Collate;
import org.apache.spark.sql.catalyst.expressions.CreateArray;
import org.apache.spark.sql.catalyst.expressions.CreateMap;
import org.apache.spark.sql.catalyst.expressions.CreateNamedStruct;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ILike;
import org.apache.spark.sql.catalyst.expressions.MultiLikeBase;
import org.apache.spark.sql.catalyst.expressions.RoundBase;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.sql.catalyst.expressions.StringRegexExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.HyperLogLogPlusPlus;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Seq;

/**
 * Applies the limits to a call that the analyzer may evaluate, as it does for {@code VALUES},
 * {@code LIMIT} and constant arguments. The call is its child, so the analyzer resolves it as
 * usual.
 */
public final class ConstantCall extends LimitedExpression.Interpreted {
  private static final long serialVersionUID = 1;

  /** Ten registers share two attributes, in each copy of the plan. */
  private static final int REGISTER_BYTES = 128;

  private ConstantCall(Expression call) {
    super(call);
  }

  /** Makes all functions of a registry limit their calls with constant arguments. */
  public static void install(FunctionRegistry functions) {
    for (FunctionIdentifier name : list(functions.listFunction())) {
      var entry = functions.lookupFunctionEntry(name).get();
      functions.dropFunction(name);
      functions.registerFunction(
          name,
          entry._1(),
          arguments -> {
            if (name.funcName().equals("approx_count_distinct") && arguments.size() == 2) {
              chargeRegisters(HyperLogLogPlusPlus.validateDoubleLiteral(arguments.last()));
            }
            return ofFunction(entry._2().apply(arguments), arguments);
          });
    }
  }

  /** HyperLogLog's constructor creates the columns of its buffer, before the plan is limited. */
  private static void chargeRegisters(double relativeError) {
    double registers = Math.pow(1.106 / relativeError, 2);
    ValueBudget.current().charge(REGISTER_BYTES * registers, "approx_count_distinct");
  }

  /** Limits the expression of a function or an operator if all its arguments may be constant. */
  public static Expression ofFunction(Expression call, Seq<Expression> arguments) {
    // The analyzer recognizes these by their class, and they only group their arguments.
    boolean groups =
        call instanceof CreateMap
            || call instanceof CreateArray
            || call instanceof CreateNamedStruct
            || call instanceof Collate;
    return arguments.forall(ConstantCall::mayBeConstant)
            && !groups
            && ExpressionLimits.isScalar(call)
            && !arguments.contains(call)
            && call.exists(ConstantCall::mayNeedLimit)
        ? new ConstantCall(call)
        : call;
  }

  /** A shorthand such as {@code nvl} becomes foldable only when the analyzer expands it. */
  private static boolean mayBeConstant(Expression node) {
    return node.children().isEmpty()
        ? node.foldable() || node instanceof RuntimeReplaceable
        : node.foldable() || node.children().forall(ConstantCall::mayBeConstant);
  }

  private static boolean mayNeedLimit(Expression node) {
    return !node.children().isEmpty()
        && (!node.resolved()
            || node instanceof RuntimeReplaceable
            || node instanceof RoundBase
            || PatternFunctions.implement(node)
            || CallDurations.mayBeLong(node)
            || ValueSizes.isVariable(node.dataType()));
  }

  /** Limits a parsed operator that matches a pattern. Other nodes are returned unchanged. */
  public static Expression ofOperator(Expression node) {
    return isPatternOperator(node) ? new ConstantCall(node) : node;
  }

  /** Returns whether a parsed node is an operator such as {@code LIKE} or {@code RLIKE}. */
  public static boolean isPatternOperator(Expression node) {
    return node instanceof StringRegexExpression
        || node instanceof ILike
        || node instanceof MultiLikeBase;
  }

  /** Removes this wrapper from a node after the analysis. */
  public static Expression unwrap(Expression node) {
    return node instanceof ConstantCall call ? call.inner() : node;
  }

  @Override
  public Object eval(InternalRow input) {
    return ExpressionLimits.applyEverywhere(inner()).eval(input);
  }

  @Override
  LimitedExpression with(IndexedSeq<Expression> children) {
    return new ConstantCall(children.head());
  }
}
