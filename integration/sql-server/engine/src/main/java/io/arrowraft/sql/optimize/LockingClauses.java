package io.arrowraft.sql.optimize;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.analysis.PlanWithUnresolvedIdentifier;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedHint;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Implements {@code FOR UPDATE [OF t, ...] [NOWAIT | SKIP LOCKED | WAIT seconds]}. The clause is
 * moved into a hint of its {@code SELECT}, which marks the tables of that query block once they are
 * resolved. There are no shared locks, so {@code FOR SHARE} means the same.
 */
final class LockingClauses {
  private static final String HINT = "ARROWRAFT_LOCK";
  private static final long WAIT = -1;
  private static final long SKIP_LOCKED = -2;

  private LockingClauses() {}

  /** Replaces each locking clause with a hint. */
  static List<Token> toHints(SqlText text, List<Token> tokens) {
    TokenCursor in = new TokenCursor(text, tokens);
    List<Token> out = new ArrayList<>(tokens.size());
    while (!in.atEnd()) {
      if (in.peek().text().equalsIgnoreCase(HINT) && in.peek().isName()) {
        throw in.error("this name is reserved");
      }
      if (SqlText.startsLockingClause(tokens, in.position())) {
        int select = lastSelect(out);
        if (select < 0) {
          throw in.error("a locking clause must follow a SELECT");
        }
        out.addAll(select + 1, hint(in));
      } else {
        out.add(in.next());
      }
    }
    return out;
  }

  /** Returns the position of the {@code SELECT} of the query block that ends with the tokens. */
  private static int lastSelect(List<Token> tokens) {
    int depth = 0;
    int found = -1;
    int foundDepth = Integer.MAX_VALUE;
    for (int i = tokens.size() - 1; i >= 0 && depth >= 0 && foundDepth > 0; i--) {
      depth += tokens.get(i).is(")") ? 1 : tokens.get(i).is("(") ? -1 : 0;
      if (tokens.get(i).is("SELECT") && depth < foundDepth) {
        found = i;
        foundDepth = depth;
      }
    }
    return found;
  }

  private static List<Token> hint(TokenCursor in) {
    List<List<String>> tables = List.of();
    if (in.accept("FOR")) {
      in.next();
      tables = in.accept("OF") ? in.commaSeparated(in::qualifiedName) : tables;
    } else {
      in.expect("LOCK", "IN", "SHARE", "MODE");
    }
    long wait = in.accept("NOWAIT") ? 0 : in.accept("SKIP", "LOCKED") ? SKIP_LOCKED : WAIT;
    if (wait == WAIT && in.accept("WAIT")) {
      wait = in.waitSeconds();
    }
    StringBuilder hint = new StringBuilder("/*+ " + HINT + "('" + wait + "'");
    for (List<String> table : tables) {
      hint.append(',').append(Token.of(Kind.STRING, table.get(table.size() - 1)).sql());
    }
    return SqlText.fragment(hint + ") */");
  }

  /** Applies a hint whose relations are resolved. Returns any other node unchanged. */
  static LogicalPlan resolve(LogicalPlan node) {
    if (!(node instanceof UnresolvedHint hint)
        || !hint.name().equals(HINT)
        || hint.exists(PlanWithUnresolvedIdentifier.class::isInstance)) {
      return node;
    }
    List<String> arguments = list(hint.parameters()).stream().map(Object::toString).toList();
    long wait = Long.parseLong(arguments.get(0));
    LockWaitPolicy policy =
        wait == WAIT
            ? LockWaitPolicy.WAIT
            : wait == SKIP_LOCKED
                ? LockWaitPolicy.SKIP_LOCKED
                : LockWaitPolicy.waitAtMost(Duration.ofSeconds(wait));
    LogicalPlan locked = arguments.size() == 1 ? lockAll(hint.child(), policy) : hint.child();
    for (String alias : arguments.subList(1, arguments.size())) {
      List<LogicalPlan> matches = new ArrayList<>();
      locked = lockNamed(locked, alias, policy, matches);
      if (matches.isEmpty()) {
        throw SqlError.UNKNOWN_TABLE.exception(
            "The locking clause names '%s', which is not in the FROM clause.", alias);
      }
    }
    return locked;
  }

  private static LogicalPlan lockNamed(
      LogicalPlan node, String alias, LockWaitPolicy policy, List<LogicalPlan> matches) {
    if (!(node instanceof SubqueryAlias named)) {
      return node.mapChildren(child -> lockNamed(child, alias, policy, matches));
    }
    if (!named.alias().equalsIgnoreCase(alias)) {
      return node;
    }
    matches.add(node);
    return lockAll(node, policy);
  }

  /** Returns a plan that locks nothing, or empty if the plan skips locked rows. */
  static Optional<LogicalPlan> remove(LogicalPlan plan) {
    List<LockWaitPolicy> removed = new ArrayList<>();
    LogicalPlan unlocked =
        PlanTrees.transform(
            plan,
            node -> {
              if (node instanceof DataSourceV2Relation relation
                  && relation.table() instanceof SqlTable table
                  && table.lock().isPresent()) {
                removed.add(table.lock().get());
                return Trees.copy(node, Map.of("table", old -> SqlTable.of(table.tableSchema())));
              }
              return node;
            });
    return removed.stream().anyMatch(LockWaitPolicy::skipLocked)
        ? Optional.empty()
        : Optional.of(unlocked);
  }

  /** Marks the tables of a plan, except those in subqueries of its expressions. */
  static LogicalPlan lockAll(LogicalPlan plan, LockWaitPolicy policy) {
    if (plan instanceof CTERelationRef) {
      throw SqlError.UNSUPPORTED.exception(
          "A locking clause cannot lock the rows of a WITH query. Put the clause into that query,"
              + " or name the other tables with FOR UPDATE OF.");
    }
    if (plan instanceof DataSourceV2Relation relation && !SystemTableRows.isLeaf(plan)) {
      if (!(relation.table() instanceof SqlTable table)) {
        throw SqlError.UNSUPPORTED.exception(
            "The rows of a change query cannot be locked. Remove the locking clause.");
      }
      return table.lock().isPresent()
          ? plan
          : Trees.copy(
              plan, Map.of("table", old -> table.locked(policy, /* withChildren= */ true)));
    }
    return plan.mapChildren(child -> lockAll(child, policy));
  }
}
