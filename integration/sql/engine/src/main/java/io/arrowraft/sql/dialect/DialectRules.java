package io.arrowraft.sql.dialect;

import static io.arrowraft.spark.extensions.catalyst.Trees.list;

import io.arrowraft.sql.text.Dialect;
import java.util.Set;
import org.apache.spark.sql.catalyst.FunctionIdentifier;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.apache.spark.sql.catalyst.analysis.TableFunctionRegistry;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import scala.Option;

/**
 * The parts of a dialect that a planner installs. Thread-safe.
 *
 * <p>The planner creates its {@code SessionCatalog} with {@link #functions} and {@link
 * #tableFunctions}, and applies {@link #rewrite(LogicalPlan)} to every parsed query, including the
 * source queries of DML and the bodies of views, directly before it is analyzed. The dialect needs
 * no analyzer rules.
 */
public final class DialectRules {
  private static final Set<String> FORBIDDEN =
      Set.of("reflect", "java_method", "try_reflect", "python_worker_logs");
  private static final DialectRules SPARK = new DialectRules();

  private final FunctionRegistry functions = FunctionRegistry.builtin().clone();
  private final TableFunctionRegistry tableFunctions = TableFunctionRegistry.builtin().clone();

  private DialectRules() {
    for (FunctionIdentifier name : list(functions.listFunction())) {
      if (FORBIDDEN.contains(name.funcName())) {
        functions.dropFunction(name);
      }
    }
    for (FunctionIdentifier name : list(tableFunctions.listFunction())) {
      if (FORBIDDEN.contains(name.funcName())) {
        tableFunctions.dropFunction(name);
      }
    }
  }

  public static DialectRules of(Dialect dialect) {
    return SPARK;
  }

  /** Returns the scalar, aggregate and window functions. The registry is shared: do not modify. */
  public FunctionRegistry functions() {
    return functions;
  }

  /** Returns the table functions. The registry is shared: do not modify. */
  public TableFunctionRegistry tableFunctions() {
    return tableFunctions;
  }

  /** Gives the operators of a parsed query the meaning that they have in this dialect. */
  public LogicalPlan rewrite(LogicalPlan parsed) {
    return parsed;
  }

  /**
   * Converts a value for storage in a column, as MySQL's strict mode does. The value may be
   * unresolved; the result is then resolved by an analyzer that uses {@link #functions}. The result
   * has the column's type. The length of strings and {@code NOT NULL} are not checked.
   */
  public static Expression assign(Expression value, DataType column) {
    return new Cast(value, column, Option.apply(SQLConf.get().sessionLocalTimeZone()));
  }
}
