package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.coprocessor.plan.VariantTargets;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.LibraryCall;
import io.arrowraft.spark.planner.catalyst.TransparentWrapper;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.LibraryCalls;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.spark.planner.pushdown.TimeCalls;
import io.arrowraft.spark.planner.pushdown.VariantColumns;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Collate;
import org.apache.spark.sql.catalyst.expressions.Descending$;
import org.apache.spark.sql.catalyst.expressions.Divide;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.NullsFirst$;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.PlanExpression;
import org.apache.spark.sql.catalyst.expressions.Remainder;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.catalyst.expressions.TaggingExpression;
import org.apache.spark.sql.catalyst.expressions.TimeZoneAwareExpression;
import org.apache.spark.sql.catalyst.util.V2ExpressionBuilder;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.VariantType;
import scala.Enumeration;
import scala.jdk.javaapi.OptionConverters;

/**
 * Translates Catalyst expressions over a scan into plan expressions. Unlike connector expressions,
 * Catalyst expressions retain evaluation modes and time zones, and include operators such as LIKE.
 * All other nodes go through Spark's translation to connector expressions, so that the supported
 * functions are listed in one place.
 *
 * <p>An expression is rejected unless its translation has the type that Spark assigned to it. An
 * instance serves one operator of one plan and is confined to the planning thread.
 */
public final class CatalystExpressions {
  /**
   * Maximum number of nodes to translate. Guards against nested projections that use their columns
   * twice, which doubles the expression size at each level. No valid plan has this many nodes.
   */
  private static final int NODES_MAX = 20_000;

  private final Map<ExprId, org.apache.spark.sql.catalyst.expressions.Expression> aliases;
  private final Columns columns;
  private final FunctionCallTranslator calls;
  private int nodes;

  /** Whether the result may fail for values that Spark can cast, so that it must be relaxed. */
  private boolean partialCasts;

  /** Resolves the columns of an operator's input. */
  @FunctionalInterface
  public interface Columns {
    /**
     * Returns the reference to a column, or throws {@link NotPushableException}.
     *
     * @param asBytes whether a column with a Spark collation may be treated as a binary string, as
     *     the SQL server treats all
     */
    Expression resolve(Attribute column, boolean asBytes);
  }

  CatalystExpressions(ScanInput input, FunctionCallTranslator calls) {
    this.aliases = input.aliases();
    this.columns = (column, asBytes) -> stored(input, column, asBytes);
    this.calls = calls;
  }

  /** Creates a translator for an input other than a scan. */
  public CatalystExpressions(Columns columns, FunctionCallTranslator calls) {
    this.aliases = Map.of();
    this.columns = columns;
    this.calls = calls;
  }

  FunctionCallTranslator calls() {
    return calls;
  }

  /**
   * Translates a filter condition. Its casts of variants may fail for more rows than in Spark: see
   * {@link VariantColumns#relaxed}.
   */
  static Expression condition(
      org.apache.spark.sql.catalyst.expressions.Expression node,
      ScanInput input,
      FunctionCallTranslator calls) {
    CatalystExpressions expressions = new CatalystExpressions(input, calls);
    expressions.partialCasts = true;
    return expressions.translate(node);
  }

  /**
   * Translates an expression.
   *
   * @throws NotPushableException if Spark must evaluate it
   */
  public Expression translate(org.apache.spark.sql.catalyst.expressions.Expression node) {
    Expression translated = operand(node);
    NotPushableException.unless(
        translated.type().isScalar() || translated instanceof Expression.PathReference,
        "stores compute variants only as the arguments of functions");
    return translated;
  }

  /** Like {@link #translate}, but also accepts a computed variant. */
  Expression operand(org.apache.spark.sql.catalyst.expressions.Expression node) {
    NotPushableException.unless(++nodes <= NODES_MAX, "the expression is too large");
    NotPushableException.unless(node.deterministic(), "it is not deterministic");
    NotPushableException.unless(
        !(node instanceof PlanExpression),
        "the result of its subquery is not known until the query runs");
    Expression translated = ofAnyType(node);
    if (translated instanceof Expression.PathReference && !translated.type().isScalar()) {
      return translated; // Spark's type may be pruned, and has no field ids
    }
    NotPushableException.unless(
        translated.type().equals(resultType(node)),
        "stores would return a different type for " + node.prettyName());
    return translated;
  }

  /** Like {@link #translate}, for a sort key. */
  public SortKey sortKey(SortOrder order) {
    return new SortKey(
        translate(order.child()),
        order.direction() instanceof Descending$,
        order.nullOrdering() instanceof NullsFirst$);
  }

  /**
   * Like {@link #translate}, but also accepts a collated column, for an operation that may compare
   * its bytes.
   */
  Expression bytesOf(org.apache.spark.sql.catalyst.expressions.Expression node) {
    if (!(node instanceof Attribute column) || !CollationCalls.isCollatedString(node.dataType())) {
      return translate(node);
    }
    return aliases.containsKey(column.exprId())
        ? bytesOf(aliases.get(column.exprId()))
        : columns.resolve(column, true);
  }

  /**
   * Returns the expression of a column that a projection computes, and any other node unchanged.
   */
  org.apache.spark.sql.catalyst.expressions.Expression definitionOf(
      org.apache.spark.sql.catalyst.expressions.Expression node) {
    return node instanceof Attribute column && aliases.containsKey(column.exprId())
        ? definitionOf(aliases.get(column.exprId()))
        : node;
  }

  private Expression ofAnyType(org.apache.spark.sql.catalyst.expressions.Expression node) {
    if (node instanceof Attribute column) {
      return aliases.containsKey(column.exprId())
          ? operand(aliases.get(column.exprId()))
          : columns.resolve(column, CollationCalls.isBinaryString(column.dataType()));
    }
    if (node instanceof TransparentWrapper wrapper) {
      return operand(wrapper.inner());
    }
    if ((node instanceof Cast || node instanceof Collate)
        && CollationCalls.isBinaryString(node.dataType())
        && node.children().head().dataType() instanceof StringType) {
      return bytesOf(node.children().head());
    }
    Optional<VariantAccess> access = VariantAccess.of(node);
    if (access.isPresent()) {
      return variant(access.get());
    }
    Optional<Expression.PathReference> jsonColumn =
        JsonAccess.of(node).flatMap(json -> json.column(this));
    if (jsonColumn.isPresent()) {
      return jsonColumn.get();
    }
    if (node instanceof LibraryCall call) {
      return TimeCalls.coarsened(call(call.name(), call));
    }
    if (node instanceof GetStructField field) {
      // Resolve by name, because the ordinal refers to the pruned struct.
      return TikvExpressions.field(
          translate(field.child()), field.childSchema().fields()[field.ordinal()].name());
    }
    if (node instanceof IsNull || node instanceof IsNotNull) {
      return calls.of(
          node instanceof IsNull ? "IS_NULL" : "IS_NOT_NULL",
          node.children().head().dataType() instanceof VariantType
              ? arguments(node)
              : List.of(bytesOf(node.children().head())),
          FunctionCallTranslator.Mode.ANSI);
    }
    if (node instanceof TaggingExpression) {
      return arguments(node).get(0);
    }
    if (node instanceof Cast cast) {
      DataType to = TikvExpressions.type(cast.dataType());
      return NumberNodes.printsPlainDecimal(cast)
          ? call("text_of", cast)
          : calls.cast(translate(cast.child()), to, mode(cast.evalMode()), zone(cast));
    }
    if (node instanceof And || node instanceof Or) {
      // Spark's own translation of AND and OR is unreliable; see MistranslationRule.
      return calls.of(
          node instanceof And ? "AND" : "OR", arguments(node), FunctionCallTranslator.Mode.ANSI);
    }
    if (node instanceof Not) {
      return calls.of("NOT", arguments(node), FunctionCallTranslator.Mode.ANSI);
    }
    return node instanceof BinaryArithmetic arithmetic && hasMode(arithmetic)
        ? calls.of(arithmetic.symbol(), arguments(node), mode(arithmetic.evalMode()))
        : NodeTranslations.ALL.translate(node, this).orElseGet(() -> byConnectorExpression(node));
  }

  /** Translates a node to the library function that has the same arguments and result type. */
  Expression.Call call(String function, org.apache.spark.sql.catalyst.expressions.Expression node) {
    return LibraryCalls.of(function, resultType(node), arguments(node));
  }

  /** Translates a node by its connector name, in the mode that the connector expression lacks. */
  Expression operator(
      String name, org.apache.spark.sql.catalyst.expressions.Expression node, boolean failOnError) {
    return calls.of(name, arguments(node), mode(failOnError));
  }

  /** Stores cannot compare variants, but library functions can return them. */
  static DataType resultType(org.apache.spark.sql.catalyst.expressions.Expression node) {
    return node.dataType() instanceof VariantType
        ? DataType.VARIANT
        : TikvExpressions.type(node.dataType());
  }

  private Expression variant(VariantAccess access) {
    Expression.PathReference source = access.source(this);
    if (access.type() instanceof VariantType) {
      return source;
    }
    Expression.PathReference cast =
        access
            .cast(source)
            .filter(found -> partialCasts || VariantTargets.isComplete(found.type()))
            .orElseThrow(
                () -> new NotPushableException("Spark casts variants to " + access.type().sql()));
    return VariantColumns.needsRemainder(cast, access.strict())
        ? VariantColumns.strict(cast)
        : cast;
  }

  /**
   * Resolves a column by position, because operators above the scan may spell its name differently.
   */
  private static Expression stored(ScanInput input, Attribute column, boolean asBytes) {
    int index = Trees.indexOf(column, Trees.list(input.relation().output()));
    NotPushableException.unless(index >= 0, column.name() + " is not a stored column");
    if (!input.scan().rewrite().returnsRows()) {
      return Expression.column(index, TikvExpressions.type(column.dataType()));
    }
    Optional<Expression.PathReference> extracted = input.scan().rewrite().extracted(index);
    if (extracted.isPresent()) {
      return extracted.get();
    }
    TableSchema table = input.scan().schema();
    String name = input.scan().readSchema().fieldNames()[index];

    return table
        .column(name)
        .filter(stored -> stored.type() instanceof TextType && asBytes)
        .<Expression>map(stored -> Expression.column(table.indexOf(stored.id()), DataType.STRING))
        .orElseGet(() -> TikvExpressions.column(input.scan().mapping(), name));
  }

  private static boolean hasMode(BinaryArithmetic node) {
    return node instanceof Add
        || node instanceof Subtract
        || node instanceof Multiply
        || node instanceof Divide
        || node instanceof Remainder;
  }

  /**
   * Lets Spark translate a single node, with each argument replaced by a placeholder column named
   * after its position.
   */
  Expression byConnectorExpression(org.apache.spark.sql.catalyst.expressions.Expression node) {
    var children = Trees.list(node.children());
    var numbered = new ArrayList<>(children);
    for (int i = 0; i < children.size(); i++) {
      var child = children.get(i);
      TikvExpressions.type(child.dataType());
      // A connector expression cannot contain a NULL of the type BINARY.
      if (!(child instanceof Literal constant)
          || (constant.value() == null && child.dataType() instanceof BinaryType)) {
        numbered.set(i, Trees.attribute(Integer.toString(i), child.dataType(), child.nullable()));
      }
    }
    var alone = node.withNewChildren(Trees.seq(numbered));
    // Spark would try to constant-fold a foldable non-literal expression indefinitely.
    NotPushableException.unless(
        alone instanceof Literal || !alone.foldable(),
        "a constant subexpression cannot be evaluated");
    return new TikvExpressions(calls, name -> translate(children.get(Integer.parseInt(name))))
        .translate(
            OptionConverters.toJava(new V2ExpressionBuilder(alone, false).build())
                .orElseThrow(
                    () -> new NotPushableException("stores do not support " + node.prettyName())));
  }

  List<Expression> arguments(org.apache.spark.sql.catalyst.expressions.Expression node) {
    return Trees.list(node.children()).stream().map(this::operand).toList();
  }

  static Optional<ZoneId> zone(TimeZoneAwareExpression node) {
    return node.timeZoneId().isDefined() ? Optional.of(node.zoneId()) : Optional.empty();
  }

  private static FunctionCallTranslator.Mode mode(Enumeration.Value evalMode) {
    return switch (evalMode.toString()) {
      case "ANSI" -> FunctionCallTranslator.Mode.ANSI;
      case "LEGACY" -> FunctionCallTranslator.Mode.LEGACY;
      default -> FunctionCallTranslator.Mode.TRY;
    };
  }

  private static FunctionCallTranslator.Mode mode(boolean failOnError) {
    return failOnError ? FunctionCallTranslator.Mode.ANSI : FunctionCallTranslator.Mode.LEGACY;
  }
}
