package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.dml.ChangedTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.OperatorCalls;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.JoinCriteria;
import io.arrowraft.sql.parser.tree.query.LockingClause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LateralSubquery;
import org.apache.spark.sql.catalyst.plans.Inner$;
import org.apache.spark.sql.catalyst.plans.JoinType;
import org.apache.spark.sql.catalyst.plans.LeftOuter$;
import org.apache.spark.sql.catalyst.plans.RightOuter$;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.JoinHint;
import org.apache.spark.sql.catalyst.plans.logical.LateralJoin;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias$;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.Option;

/** Binds the table references of one query block. */
final class FromBinder {
  /** MySQL allows 61, and SQLite 64. */
  private static final int TABLES_MAX = 64;

  private final QueryBinder queries;
  private final QueryBlock block;
  private final List<LockingClause> locks;
  private final Map<From.Table, ChangedTable> targets;
  private final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final Set<String> qualifiedAliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * @param targets the tables that a statement changes
   */
  FromBinder(
      QueryBinder queries,
      QueryBlock block,
      List<LockingClause> locks,
      Map<From.Table, ChangedTable> targets) {
    this.queries = queries;
    this.block = block;
    this.locks = locks;
    this.targets = targets;
  }

  static SqlException duplicateAlias(String alias) {
    return SqlError.DUPLICATE_ALIAS.exception("Not unique table/alias: '%s'", alias);
  }

  /** Fails for {@code t PARTITION (p0)}. */
  static void rejectPartitions(List<String> partitions) {
    if (!partitions.isEmpty()) {
      throw SqlError.UNSUPPORTED.exception(
          "A table's partitions have no names. Select the rows with WHERE.");
    }
  }

  /** Binds a clause, which may be null. */
  Relation bind(From from) {
    Relation rows =
        from == null ? new Relation(new OneRowRelation(), FromColumns.NONE) : reference(from);
    for (LockingClause lock : locks) {
      for (String table : lock.tables()) {
        if (!aliases.contains(table)) {
          throw SqlError.UNKNOWN_TABLE.exception(
              "The locking clause names '%s', which is not in the FROM clause.", table);
        }
      }
    }
    return rows;
  }

  private Relation reference(From from) {
    if (from instanceof From.Join join) {
      return queries.nested(() -> join(join));
    } else if (from instanceof From.Derived derived) {
      return derived(derived, block.scope());
    } else if (from instanceof From.TableFunction function) {
      List<Expression> arguments = constants().values(function.arguments());
      LogicalPlan rows = queries.planning().tableFunction(function.name(), arguments);
      return named(null, function.alias(), QueryBinder.asTable(rows, function.columns()));
    } else if (from instanceof From.JsonTable) {
      throw SqlError.UNSUPPORTED.exception(
          "JSON_TABLE is not supported. Use JSON_EXTRACT, or variant_explode in Spark's dialect.");
    }
    return table((From.Table) from);
  }

  private ExpressionBinder constants() {
    return new ExpressionBinder(queries, new QueryBlock(Scope.EMPTY));
  }

  private Relation derived(From.Derived derived, Scope scope) {
    return named(
        null,
        derived.alias(),
        QueryBinder.asTable(
            SessionCalls.preserveEffects(queries.bind(derived.query(), scope), queries.planning()),
            derived.columns()));
  }

  private Relation table(From.Table table) {
    rejectPartitions(table.partitions());
    Optional<CommonTable> common = block.scope().table(table.name());
    if (common.isPresent() && !table.isTimeTravel()) {
      return named(null, table.alias(), common.get().reference());
    }
    Planning planning = queries.planning();
    LogicalPlan rows = targets.containsKey(table) ? targets.get(table).lockedRows() : stored(table);
    return named(
        planning.qualify(table.name().parts()).namespace(),
        table.alias(),
        targets.containsKey(table) || StatementTraits.hasNameEndingWith(planning.text(), "_row_id")
            ? withRowId(rows)
            : rows);
  }

  private LogicalPlan stored(From.Table table) {
    Planning planning = queries.planning();
    Expression time = table.time() == null ? null : constants().value(table.time());
    Optional<LogicalPlan> view =
        !table.isTimeTravel()
            ? planning.mysqlView(table.name().parts(), queries::view)
            : Optional.empty();
    return view.orElseGet(() -> planning.relation(table.name().parts(), time, table.version()));
  }

  /** Adds the hidden key of a table without a primary key. */
  private static LogicalPlan withRowId(LogicalPlan rows) {
    return rows instanceof SubqueryAlias named
            && named.child() instanceof DataSourceV2Relation table
        ? new SubqueryAlias(named.identifier(), table.withMetadataColumns())
        : rows;
  }

  private Relation named(String database, String alias, LogicalPlan rows) {
    if (!qualifiedAliases.add(database + "." + alias)) {
      throw duplicateAlias(alias);
    } else if (qualifiedAliases.size() > TABLES_MAX) {
      throw Planning.tooComplex("it joins more than " + TABLES_MAX + " tables");
    }
    aliases.add(alias);
    queries.defaults().add(rows);
    LogicalPlan locked = Projection.isMerged(rows) ? Projection.unrounded(rows) : rows;
    for (LockingClause lock : locks) {
      if (lock.appliesTo(alias)) {
        // There are no shared locks, so FOR SHARE means FOR UPDATE.
        locked = Planning.lock(locked, new LockWaitPolicy(lock.timeout(), lock.skipLocked()));
      }
    }
    LogicalPlan table = SubqueryAlias$.MODULE$.apply(alias, locked);
    block.addTable(table);
    return new Relation(
        table, FromColumns.of(database, alias, list(table.output()), list(rows.output())));
  }

  private Relation join(From.Join join) {
    Relation left = reference(join.left());
    LateralSubquery lateral = null;
    Relation right;
    if (join.right() instanceof From.Derived derived
        && derived.lateral()
        && join.kind() != From.JoinKind.RIGHT) {
      block.setColumns(left.columns());
      block.enter(Clause.ON);
      right = derived(derived, block.subqueryScope());
      lateral = new SubqueryBinder(queries, block).lateral(right.plan());
    } else {
      right = reference(join.right());
    }
    boolean inner = join.kind() == From.JoinKind.INNER;
    block.setColumns(left.columns().and(right.columns()));
    block.enter(inner ? Clause.ON : Clause.OUTER_ON);
    List<String> common = commonNames(join.criteria(), left.columns(), right.columns());
    Optional<Expression> condition =
        join.criteria() instanceof JoinCriteria.On written
            ? Optional.of(new ExpressionBinder(queries, block).condition(written.condition()))
            : equalColumns(common, left.columns(), right.columns());
    Optional<Expression> filter =
        condition.filter(each -> inner && Projection.needsOwnColumn(each));
    Option<Expression> on = Option.apply(filter.isPresent() ? null : condition.orElse(null));
    JoinType type = joinType(join.kind());
    LogicalPlan joined =
        lateral == null
            ? new Join(left.plan(), right.plan(), type, on, JoinHint.NONE())
            : queries.checked(new LateralJoin(left.plan(), lateral, type, on));
    return new Relation(
        filter.isPresent() ? new Filter(filter.get(), joined) : joined,
        columnsOf(join.kind(), left.columns(), right.columns(), common));
  }

  private static JoinType joinType(From.JoinKind kind) {
    return switch (kind) {
      case INNER -> Inner$.MODULE$;
      case LEFT -> LeftOuter$.MODULE$;
      case RIGHT -> RightOuter$.MODULE$;
    };
  }

  /** {@code USING (a, b)} means {@code left.a = right.a AND left.b = right.b}. */
  private static Optional<Expression> equalColumns(
      List<String> names, FromColumns left, FromColumns right) {
    return names.stream()
        .map(name -> OperatorCalls.equal(using(left, name).read(), using(right, name).read()))
        .reduce(And::new);
  }

  /** Returns the columns that {@code USING} or {@code NATURAL} merges. */
  private static List<String> commonNames(
      JoinCriteria criteria, FromColumns left, FromColumns right) {
    if (criteria instanceof JoinCriteria.Using using) {
      return using.columns();
    } else if (!(criteria instanceof JoinCriteria.Natural)) {
      return List.of();
    }
    return left.star(List.of()).stream()
        .map(FromColumns.Entry::name)
        .filter(
            name ->
                right.star(List.of()).stream()
                    .anyMatch(other -> other.name().equalsIgnoreCase(name)))
        .toList();
  }

  private static FromColumns.Entry using(FromColumns side, String name) {
    FromColumns.Entry column = side.find(List.of(name), Clause.FROM);
    if (column == null) {
      throw FromColumns.unknown(name, Clause.FROM);
    }
    return column;
  }

  /** The common columns come first, with the values and in the order of the preserved side. */
  private static FromColumns columnsOf(
      From.JoinKind kind, FromColumns left, FromColumns right, List<String> common) {
    FromColumns first = kind == From.JoinKind.RIGHT ? left.nullable() : left;
    FromColumns second = kind == From.JoinKind.LEFT ? right.nullable() : right;
    FromColumns both = first.and(second);
    if (common.isEmpty()) {
      return both;
    }
    Predicate<FromColumns.Entry> isCommon =
        column -> common.stream().anyMatch(column.name()::equalsIgnoreCase);
    FromColumns preserved = kind == From.JoinKind.RIGHT ? second : first;
    FromColumns ordered = kind == From.JoinKind.RIGHT ? second.and(first) : both;
    return new FromColumns(
        both.all(),
        Stream.concat(
                preserved.visible().stream().filter(isCommon),
                ordered.visible().stream().filter(isCommon.negate()))
            .toList());
  }
}
