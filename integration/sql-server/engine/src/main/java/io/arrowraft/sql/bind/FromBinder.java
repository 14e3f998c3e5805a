package io.arrowraft.sql.bind;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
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
  private final Block block;
  private final List<Query.Lock> locks;
  private final Map<From.Table, LogicalPlan> targets;
  private final Set<String> aliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
  private final Set<String> qualifiedAliases = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  /**
   * @param targets the rows of the tables that a statement changes
   */
  FromBinder(
      QueryBinder queries,
      Block block,
      List<Query.Lock> locks,
      Map<From.Table, LogicalPlan> targets) {
    this.queries = queries;
    this.block = block;
    this.locks = locks;
    this.targets = targets;
  }

  static SqlException duplicateAlias(String alias) {
    return SqlError.DUPLICATE_ALIAS.exception("Not unique table/alias: '%s'", alias);
  }

  /** Binds a clause, which may be null. */
  Relation bind(From from) {
    Relation rows =
        from == null ? new Relation(new OneRowRelation(), FromColumns.NONE) : reference(from);
    for (Query.Lock lock : locks) {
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
      return derived(derived, block.scope);
    } else if (from instanceof From.Generated generated) {
      List<Expression> arguments = constants().values(generated.call().arguments());
      LogicalPlan rows = queries.planning().tableFunction(generated.call().name(), arguments);
      return named(null, generated.alias(), QueryBinder.asTable(rows, generated.columns()));
    }
    return table((From.Table) from);
  }

  private ExpressionBinder constants() {
    return new ExpressionBinder(queries, new Block(Scope.EMPTY));
  }

  private Relation derived(From.Derived derived, Scope scope) {
    return named(
        null,
        derived.alias(),
        QueryBinder.asTable(
            SessionCalls.keep(queries.bind(derived.query(), scope), queries.planning()),
            derived.columns()));
  }

  private Relation table(From.Table table) {
    Optional<CommonTable> common =
        table.name().size() == 1 ? block.scope.table(table.name().get(0)) : Optional.empty();
    if (common.isPresent() && table.time() == null && table.version() == null) {
      return named(null, table.alias(), common.get().reference());
    }
    Planning planning = queries.planning();
    LogicalPlan rows = targets.containsKey(table) ? targets.get(table) : stored(table);
    return named(
        planning.qualify(table.name()).namespace(),
        table.alias(),
        targets.containsKey(table) || mentionsRowId(planning.text()) ? withRowId(rows) : rows);
  }

  private LogicalPlan stored(From.Table table) {
    Planning planning = queries.planning();
    Expression time = table.time() == null ? null : constants().value(table.time());
    Optional<LogicalPlan> view =
        time == null && table.version() == null
            ? planning.mysqlView(table.name(), queries::view)
            : Optional.empty();
    return view.orElseGet(() -> planning.relation(table.name(), time, table.version()));
  }

  private static boolean mentionsRowId(SqlText text) {
    return text.tokens().stream()
        .anyMatch(
            token -> token.isName() && token.text().toLowerCase(Locale.ROOT).endsWith("_row_id"));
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
    block.readsUnion |= Subqueries.exposesUnion(rows);
    LogicalPlan locked = Projection.isMerged(rows) ? Projection.unrounded(rows) : rows;
    for (Query.Lock lock : locks) {
      if (lock.tables().isEmpty() || lock.tables().stream().anyMatch(alias::equalsIgnoreCase)) {
        locked =
            Planning.lock(
                locked,
                lock.skipLocked()
                    ? LockWaitPolicy.SKIP_LOCKED
                    : lock.timeout() == null
                        ? LockWaitPolicy.WAIT
                        : lock.timeout().isZero()
                            ? LockWaitPolicy.NOWAIT
                            : LockWaitPolicy.waitAtMost(lock.timeout()));
      }
    }
    LogicalPlan table = SubqueryAlias$.MODULE$.apply(alias, locked);
    List<Attribute> output = list(table.output());
    output.stream()
        .filter(column -> !column.nullable())
        .forEach(column -> block.notNull.add(column.exprId()));
    return new Relation(table, FromColumns.of(database, alias, output, list(rows.output())));
  }

  private Relation join(From.Join join) {
    Relation left = reference(join.left());
    LateralSubquery lateral = null;
    Relation right;
    if (join.right() instanceof From.Derived derived
        && derived.lateral()
        && join.kind() != From.JoinKind.RIGHT) {
      block.columns = left.columns();
      block.clause = Block.Clause.ON;
      right = derived(derived, block.inner());
      lateral = new Subqueries(queries, block).lateral(right.plan());
    } else {
      right = reference(join.right());
    }
    boolean inner = join.kind() == From.JoinKind.INNER;
    block.columns = left.columns().and(right.columns());
    block.clause = inner ? Block.Clause.ON : Block.Clause.OUTER_ON;
    List<String> common =
        join.natural() ? commonNames(left.columns(), right.columns()) : join.using();
    Optional<Expression> condition =
        join.on() != null
            ? Optional.of(new ExpressionBinder(queries, block).condition(join.on()))
            : common.stream()
                .map(
                    name ->
                        MySqlFunctions.operator(
                            "=",
                            using(left.columns(), name).read(),
                            using(right.columns(), name).read()))
                .reduce(And::new);
    Optional<Expression> filter =
        condition.filter(each -> inner && Projection.needsOwnColumn(each));
    Option<Expression> on = Option.apply(filter.isPresent() ? null : condition.orElse(null));
    JoinType type =
        inner
            ? Inner$.MODULE$
            : join.kind() == From.JoinKind.LEFT ? LeftOuter$.MODULE$ : RightOuter$.MODULE$;
    LogicalPlan joined =
        lateral == null
            ? new Join(left.plan(), right.plan(), type, on, JoinHint.NONE())
            : queries.checked(new LateralJoin(left.plan(), lateral, type, on));
    return new Relation(
        filter.isPresent() ? new Filter(filter.get(), joined) : joined,
        columnsOf(join.kind(), left.columns(), right.columns(), common));
  }

  private static List<String> commonNames(FromColumns left, FromColumns right) {
    return left.star(List.of()).stream()
        .map(FromColumns.Entry::name)
        .filter(
            name ->
                right.star(List.of()).stream()
                    .anyMatch(other -> other.name().equalsIgnoreCase(name)))
        .toList();
  }

  private static FromColumns.Entry using(FromColumns side, String name) {
    FromColumns.Entry column = side.find(List.of(name), "from clause");
    if (column == null) {
      throw FromColumns.unknown(name, "from clause");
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
