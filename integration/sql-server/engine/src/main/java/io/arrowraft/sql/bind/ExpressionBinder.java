package io.arrowraft.sql.bind;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.value.ConstantOrigin;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.SessionCall;
import io.arrowraft.sql.parser.text.LiteralValue;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.table.ZeroDates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Ascending$;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionDef;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionId;
import org.apache.spark.sql.catalyst.expressions.CommonExpressionRef;
import org.apache.spark.sql.catalyst.expressions.CreateStruct;
import org.apache.spark.sql.catalyst.expressions.Descending$;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExtractValue;
import org.apache.spark.sql.catalyst.expressions.Grouping;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.SortDirection;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.WindowFunction;
import org.apache.spark.sql.catalyst.expressions.With;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.types.TimestampNTZType;
import scala.Option;

/** Binds the expressions of one query block. */
final class ExpressionBinder {
  private static final Set<String> ROW_OPERATORS =
      Stream.of("=", "<=>", "<>", "<", "<=", ">", ">=", "in")
          .map(name -> Expr.OPERATOR + name)
          .collect(Collectors.toSet());

  private final QueryBinder queries;
  private final Planning planning;
  private final Block block;
  private final Subqueries subqueries;

  ExpressionBinder(QueryBinder queries, Block block) {
    this.queries = queries;
    this.planning = queries.planning();
    this.block = block;
    this.subqueries = new Subqueries(queries, block);
  }

  /** Binds an expression that has one value. */
  Expression value(Expr written) {
    List<Expression> row = row(written);
    Subqueries.requireColumns(1, row.size());
    return row.get(0);
  }

  List<Expression> values(List<Expr> written) {
    // A stream would triple the stack that each level of nesting takes.
    List<Expression> values = new ArrayList<>(written.size());
    for (Expr each : written) {
      values.add(value(each));
    }
    return values;
  }

  /** Binds a condition for which unknown and false have the same effect. */
  Expression condition(Expr written) {
    return test(written, true);
  }

  /** Returns an expression that is true exactly if a condition has the wanted value. */
  private Expression test(Expr written, boolean wanted) {
    if (written instanceof Expr.Junction junction) {
      return combine(
          junction.isAnd() == wanted,
          junction.operands().stream().map(each -> test(each, wanted)).toList());
    } else if (written instanceof Expr.Call call && call.name().equals(Expr.OPERATOR + "not")) {
      return queries.nested(() -> test(call.arguments().get(0), !wanted));
    } else if (written instanceof Expr.Quantified quantified) {
      return queries.nested(() -> subqueries.test(quantified, row(quantified.left()), wanted));
    }
    Expression truth = MySqlFunctions.operator("truth", value(written));
    if (wanted
        && block.clause == Block.Clause.WHERE
        && truth instanceof IsNull test
        && test.child() instanceof Attribute column
        && block.notNull.contains(column.exprId())
        && (column.dataType() instanceof DateType
            || column.dataType() instanceof TimestampNTZType)) {
      // MySQL finds the zero dates of a NOT NULL column in this way.
      Expression zero = MySqlFunctions.operator("=", column, PlanTrees.literal(ZeroDates.TEXT));
      return column.nullable() ? new Or(test, zero) : zero;
    }
    return wanted ? truth : new Not(truth);
  }

  /** Returns a balanced tree, because Catalyst recurses into it. */
  private static Expression combine(boolean isAnd, List<Expression> conditions) {
    int half = conditions.size() / 2;
    if (half == 0) {
      return conditions.get(0);
    }
    Expression left = combine(isAnd, conditions.subList(0, half));
    Expression right = combine(isAnd, conditions.subList(half, conditions.size()));
    return isAnd ? new And(left, right) : new Or(left, right);
  }

  private List<Expression> row(Expr written) {
    return queries.nested(
        () -> {
          List<Expression> row =
              written instanceof Expr.Row values
                  ? values.values().stream().map(each -> asOperand(row(each))).toList()
                  : written instanceof Expr.Subquery subquery
                      ? subqueries.row(subquery.query())
                      : List.of(single(written));
          row.forEach(planning::checkSize);
          return row;
        });
  }

  /** The comparison operators take a row as a struct. */
  static Expression asOperand(List<Expression> row) {
    return row.size() == 1 ? row.get(0) : CreateStruct.create(seq(row));
  }

  private Expression single(Expr written) {
    if (written instanceof Expr.Constant constant) {
      SqlValue value = SqlValue.ofLiteral(constant.value());
      Literal literal = new Literal(value.value(), value.type());
      if (constant.value() instanceof LiteralValue.Binary binary) {
        return binary.numeric()
            ? MySqlFunctions.asDigits(literal)
            : ConstantOrigin.BINARY_STRING.mark(literal);
      }
      return literal;
    } else if (written instanceof Expr.Parameter parameter) {
      return planning.parameter(parameter.slot());
    } else if (written instanceof Expr.Variable variable) {
      return variable.value() == null
          ? SessionCalls.variable(variable.name(), planning)
          : SessionCalls.assignment(variable.name(), value(variable.value()));
    } else if (written instanceof Expr.Name name) {
      return column(name);
    } else if (written instanceof Expr.Call call) {
      return call(call);
    } else if (written instanceof Expr.Junction junction) {
      return combine(
          junction.isAnd(),
          junction.operands().stream()
              .map(each -> MySqlFunctions.operator("truth", value(each)))
              .toList());
    } else if (written instanceof Expr.Exists exists) {
      return subqueries.exists(exists.query());
    } else if (written instanceof Expr.Quantified quantified) {
      return subqueries.value(quantified, row(quantified.left()));
    }
    throw SqlError.SYNTAX.exception("DEFAULT must be the whole value of a column.");
  }

  /** A name that no column has may select the fields of a struct, which only Spark can create. */
  private Expression column(Expr.Name name) {
    List<String> parts = name.parts();
    for (int length = parts.size(); length > 0; length--) {
      Expression found = block.resolve(parts.subList(0, length));
      if (found != null && (length == parts.size() || found.dataType() instanceof StructType)) {
        for (String field : parts.subList(length, parts.size())) {
          found = ExtractValue.apply(found, PlanTrees.literal(field), SQLConf.get().resolver());
        }
        return found;
      }
    }
    throw FromColumns.unknown(name, block.clause.label);
  }

  private Expression call(Expr.Call call) {
    String name = call.name();
    if (call.over() != null) {
      return new Windows(this, block).bind(call);
    } else if (name.equals("any_value") && call.arguments().size() == 1) {
      Expression value = value(call.arguments().get(0));
      list(value.references().toSeq()).forEach(column -> block.anyValues.add(column.exprId()));
      return value;
    } else if (MySqlFunctions.isAggregate(name)) {
      return aggregate(call);
    } else if (call.distinct()) {
      throw SqlError.SYNTAX.exception(
          "DISTINCT requires an aggregate function, and %s is none.", name);
    } else if (name.equals("values") || name.equals("value")) {
      return proposed(call);
    } else if (name.equals(Expr.OPERATOR + "assign")) {
      List<Expression> given = values(call.arguments());
      return MySqlFunctions.operator(
          "assign", given.get(0), new Literal(null, DataType.fromJson(given.get(1).toString())));
    } else if (name.equals("default")) {
      return queries.defaults().of(call, block);
    } else if (name.equals("grouping")) {
      return grouping(call);
    } else if (name.equals(Expr.OPERATOR + "case_of")) {
      return caseOf(values(call.arguments()));
    } else if (ROW_OPERATORS.contains(name)) {
      List<List<Expression>> rows = new ArrayList<>();
      for (Expr operand : call.arguments()) {
        rows.add(row(operand));
      }
      rows.forEach(row -> Subqueries.requireColumns(rows.get(0).size(), row.size()));
      return MySqlFunctions.call(name, rows.stream().map(ExpressionBinder::asOperand).toList());
    }
    if (SessionCalls.isFunction(name, call.arguments().size(), planning.text())) {
      return SessionCalls.function(name, values(call.arguments()), planning);
    }
    Expression ofSession = planning.sessionValue(name, call.arguments().size());
    if (ofSession != null) {
      return ofSession;
    }
    List<Expression> arguments = values(call.arguments());
    Expression result =
        DecimalArguments.isArithmetic(call)
            ? new DecimalArguments(planning).apply(call, arguments)
            : MySqlFunctions.call(name, arguments);
    if (arguments.stream().anyMatch(SessionCall::occursIn)) {
      SessionCalls.requireSingleEffects(name, arguments, result);
    }
    if (result instanceof WindowFunction) {
      throw SqlError.SYNTAX.exception("The window function %s needs an OVER clause.", name);
    }
    return result;
  }

  /** Builds {@code CASE} from its operand, pairs of a candidate and a result, and the default. */
  private static Expression caseOf(List<Expression> given) {
    CommonExpressionDef once =
        new CommonExpressionDef(
            given.get(0), new CommonExpressionId(CommonExpressionId.newId(), false));
    // A shared operand is computed before the select list, whose earlier items can assign a
    // variable.
    boolean repeatable = once.deterministic() || SessionCalls.isVariable(once.child());
    Expression operand = repeatable ? once.child() : new CommonExpressionRef(once);
    List<Expression> parts = new ArrayList<>(given.subList(1, given.size()));
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      parts.set(i, MySqlFunctions.operator("when", operand, parts.get(i)));
    }
    Expression choice = MySqlFunctions.call(Expr.OPERATOR + "case", parts);
    return repeatable ? choice : new With(choice, seq(List.of(once)));
  }

  private Expression proposed(Expr.Call call) {
    if (call.arguments().size() != 1 || !(call.arguments().get(0) instanceof Expr.Name name)) {
      throw SqlError.SYNTAX.exception("The argument of VALUES must be a column.");
    }
    for (Block owner = block; owner != null; owner = owner.scope.outer()) {
      FromColumns.Entry column =
          owner.proposed == null ? null : owner.proposed.find(name.parts(), block.clause.label);
      if (column != null) {
        return owner.equals(block) ? column.value() : owner.export(column.value());
      }
    }
    return new Literal(null, column(name).dataType());
  }

  /** Returns one bit for each argument. {@code GroupedRows} computes the bits. */
  private Expression grouping(Expr.Call call) {
    requireAggregatesAllowed();
    Expression bits = PlanTrees.literal(0L);
    for (Expression key : values(call.arguments())) {
      bits =
          new Add(
              new Multiply(bits, PlanTrees.literal(2L)),
              new Cast(new Grouping(key), DataTypes.LongType, Option.empty()));
    }
    return bits;
  }

  private void requireAggregatesAllowed() {
    if (block.inAggregate || !block.clause.allowsAggregates()) {
      throw SqlError.MISPLACED_AGGREGATE.exception("Invalid use of group function");
    }
  }

  private Expression aggregate(Expr.Call call) {
    boolean nested = block.inAggregate;
    block.inAggregate = true;
    Expression whole = function(call);
    block.inAggregate = nested;
    return MySqlFunctions.finish(
        block.hasGroupBy ? whole : MySqlFunctions.withoutGroups(whole), this::register);
  }

  /** Returns the result of an aggregate, which is computed in the block that owns it. */
  private Expression register(Expression aggregate) {
    Expression function = aggregate;
    Block owner = owner(function);
    if (owner.equals(block)) {
      requireAggregatesAllowed();
    } else {
      function =
          function.transformUp(
              everywhere(
                  part ->
                      part instanceof OuterReference outer
                          ? owner.exported.getOrDefault(outer.exprId(), part)
                          : part));
    }
    if (Block.dependsOn(function, owner.aggregates) || Block.dependsOn(function, owner.windows)) {
      throw SqlError.MISPLACED_AGGREGATE.exception("Invalid use of group function");
    }
    Expression result = Block.register(function, owner.aggregates);
    return owner.equals(block) ? result : owner.export(result);
  }

  /** An aggregate of outer columns alone belongs to their block, if it is allowed there. */
  private Block owner(Expression function) {
    List<OuterReference> outers =
        function.references().isEmpty() ? Trees.nodes(function, OuterReference.class) : List.of();
    for (Block outer = block.scope.outer(); outer != null; outer = outer.scope.outer()) {
      Map<ExprId, Expression> exported = outer.exported;
      if (outers.stream().anyMatch(reference -> exported.containsKey(reference.exprId()))) {
        return outer.clause.allowsAggregates() && !outer.inAggregate ? outer : block;
      }
    }
    return block;
  }

  /** Returns the aggregate or window function of a call, without a window. */
  Expression function(Expr.Call call) {
    List<Expression> arguments = values(call.arguments());
    List<SortOrder> keys =
        collectsInInputOrder(call, arguments) ? block.inputOrder : order(call.order());
    Expression result = MySqlFunctions.aggregate(call.name(), arguments, call.distinct(), keys);
    return call.name().equals(Expr.OPERATOR + "group_concat")
        ? MySqlFunctions.operator("cut", result, planning.groupConcatLengthMax())
        : result;
  }

  private static boolean collectsInInputOrder(Expr.Call call, List<Expression> arguments) {
    return MySqlFunctions.collectsValues(call.name())
        && call.order().isEmpty()
        && call.over() == null
        && !call.distinct()
        && arguments.stream().anyMatch(argument -> !argument.references().isEmpty());
  }

  List<SortOrder> order(List<Query.Order> keys) {
    return keys.stream().map(key -> sortOrder(value(key.key()), key.ascending())).toList();
  }

  /** NULL is the smallest value. */
  static SortOrder sortOrder(Expression value, boolean ascending) {
    Expression key = MySqlFunctions.sortKey(value);
    if (!OrderUtils.isOrderable(key.dataType())) {
      throw SqlError.UNSUPPORTED.exception(
          "Rows cannot be sorted by a value of type %s.", key.dataType().sql());
    }
    SortDirection direction = ascending ? Ascending$.MODULE$ : Descending$.MODULE$;
    return new SortOrder(key, direction, direction.defaultNullOrdering(), seq(List.of()));
  }
}
