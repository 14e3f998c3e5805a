package io.arrowraft.sql.execute.local;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalCursor;
import io.arrowraft.sql.execute.local.runtime.LocalOperator;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.QueryRun;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationDef;
import org.apache.spark.sql.catalyst.plans.logical.CTERelationRef;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoop;
import org.apache.spark.sql.catalyst.plans.logical.UnionLoopRef;
import org.apache.spark.sql.catalyst.plans.logical.WithCTE;

/** Creates the operators for recursion and for the {@code WITH} queries that were not inlined. */
final class CommonTables {
  private final RowOperators operators;
  private final QueryRun run;

  private final Map<Long, Shared> shared;

  /** For each recursion, the rows of its previous level. */
  private final Map<Long, List<LocalRow>> levels = new HashMap<>();

  /**
   * @param outer the common tables of the enclosing query, or null
   */
  CommonTables(RowOperators operators, QueryRun run, CommonTables outer) {
    this.shared = outer == null ? new HashMap<>() : outer.shared;
    this.operators = operators;
    this.run = run;

    run.onReset(levels::clear);
  }

  /** The rows of a query with several readers, which are computed when one first needs them. */
  private final class Shared {
    private final LocalOperator source;
    private final BufferMemory memory = new BufferMemory(run);
    private List<LocalRow> rows;
    private LocalCursor rest;

    Shared(LocalOperator source) {
      this.source = source;
      run.onReset(this::discard);
    }

    void discard() {
      rows = null;
      rest = null;
      memory.clear();
    }

    LocalCursor read() {
      if (rows == null) {
        rows = new ArrayList<>();
        rest = source.open();
      }
      int[] position = {0};
      return () -> {
        run.context().checkCancelled();
        if (position[0] == rows.size()) {
          LocalRow row = rest.next();
          if (row == null) {
            return null;
          }
          memory.add(row);
          rows.add(row);
        }
        return rows.get(position[0]++);
      };
    }
  }

  /**
   * @param compiler compiles a plan, with its columns in their logical order
   */
  LocalOperator with(
      WithCTE plan, Function<LogicalPlan, LocalOperator> compiler, Supplier<LocalOperator> body) {
    List<LocalOperator> inputs = new ArrayList<>();
    List<Shared> own = new ArrayList<>();
    for (CTERelationDef definition : Trees.list(plan.cteDefs())) {
      LocalOperator source = compiler.apply(definition.child());
      inputs.add(source);
      own.add(new Shared(source));
      shared.put(definition.id(), own.get(own.size() - 1));
    }
    LocalOperator main = body.get();
    inputs.add(main);
    return operators.of(
        main.output(),
        inputs,
        () -> "With",
        () -> {
          own.forEach(Shared::discard);
          return main.open();
        });
  }

  LocalOperator reference(CTERelationRef plan) {
    Shared rows = Objects.requireNonNull(shared.get(plan.cteId()), "definition");
    return operators.of(Trees.list(plan.output()), List.of(), () -> "Read WITH query", rows::read);
  }

  LocalOperator previousLevel(UnionLoopRef plan) {
    return operators.of(
        Trees.list(plan.output()),
        List.of(),
        () -> "Read previous level",
        () -> LocalCursor.of(levels.get(plan.loopId())));
  }

  private int depthMax() {
    return ((Long) run.context().session().variable("@@cte_max_recursion_depth").value())
        .intValue();
  }

  /** Returns the rows level by level, so that a limit above ends an infinite recursion. */
  LocalOperator recursion(
      UnionLoop plan, CatalystBinder.SeenRows seen, LocalOperator anchor, LocalOperator step) {
    BufferMemory[] memory = {new BufferMemory(run), new BufferMemory(run)};
    return operators.of(
        Trees.list(plan.output()),
        List.of(anchor, step),
        () -> "Recursive union",
        () ->
            new LocalCursor() {
              private LocalCursor rows = anchor.open();
              private List<LocalRow> current = new ArrayList<>();
              private int level;
              private final int depth =
                  plan.maxDepth().isDefined() ? (Integer) plan.maxDepth().get() : depthMax();

              {
                Arrays.stream(memory).forEach(BufferMemory::clear);
                seen.clear();
              }

              @Override
              public LocalRow next() {
                run.context().checkCancelled();
                LocalRow row = rows.next();
                if (row == null && !current.isEmpty()) {
                  levels.put(plan.id(), current);
                  current = new ArrayList<>();
                  memory[++level % 2].clear();
                  rows = step.open();
                  row = rows.next();
                }
                if (row != null) {
                  requireDepth(level, depth);
                  memory[level % 2].add(row);
                  current.add(row);
                }
                return row;
              }
            });
  }

  private static void requireDepth(int level, int depth) {
    if (depth >= 0 && level >= depth) {
      throw SqlError.RECURSION_LIMIT.exception(
          "A recursive query exceeded %d levels. Check its stop condition, or increase cte_max_recursion_depth.",
          depth);
    }
  }
}
