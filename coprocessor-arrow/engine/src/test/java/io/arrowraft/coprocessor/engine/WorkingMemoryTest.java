package io.arrowraft.coprocessor.engine;

import static io.arrowraft.coprocessor.plan.Expression.call;
import static io.arrowraft.coprocessor.plan.Expression.column;
import static io.arrowraft.coprocessor.plan.Expression.predicate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.Expression.Literal;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.arrow.memory.OutOfMemoryException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that plans that enlarge their rows run in smaller batches, and fail if a single row is too
 * large.
 */
class WorkingMemoryTest {
  private static final int ROWS = 600;
  private static final long LIMIT = 32 << 20;
  private static final Expression ID = column(0, DataType.BIGINT);
  private static final Expression NOTE = column(1, DataType.STRING);
  private static final Literal PADDING = Literal.of("x".repeat(100_000));

  private final LimitedMemoryAccount memory = new LimitedMemoryAccount(Long.MAX_VALUE);
  private final TestRows table =
      new TestRows(
          TableSchema.builder(7, TableName.parse("shop.notes"))
              .required("id", DataType.BIGINT)
              .column("note", DataType.STRING)
              .primaryKey("id")
              .build());

  @AfterEach
  void allMemoryIsReleased() {
    assertThat(memory.bytes()).isZero();
  }

  private Plan scanOfShortNotes() {
    for (long id = 0; id < ROWS; id++) {
      table.add(id, "note " + id % 10);
    }
    return table.scan();
  }

  private List<List<Object>> run(Plan plan) {
    return TestRows.run(
        PlanRequest.of(plan),
        table.source(1024),
        new ExecutionLimits(LIMIT, 1 << 20, LIMIT),
        memory);
  }

  private static Expression concat(Expression... parts) {
    return call("concat", DataType.STRING, parts);
  }

  private static Plan totalLength(Plan input, Expression string) {
    return input
        .then(new PlanStep.Projection(List.of(call("char_length", DataType.INTEGER, string))))
        .then(
            new PlanStep.PartialAggregation(
                List.of(), List.of(AggregateCall.sum(column(0, DataType.INTEGER)))));
  }

  @Test
  void evaluatesLongIntermediateStringsInSmallBatches() {
    assertThat(run(totalLength(scanOfShortNotes(), concat(NOTE, PADDING))))
        .containsExactly(List.of(ROWS * 100_006L));
    assertThat(memory.peakBytes()).as("the strings are reserved").isGreaterThan(4 << 20);
  }

  @Test
  void emitsSmallBatchesWhenNextStepEnlargesRows() {
    Plan scan = scanOfShortNotes();
    for (PlanStep bufferingStep :
        List.of(
            new PlanStep.PartialAggregation(List.of(ID, NOTE), List.of()),
            new PlanStep.TopN(List.of(new SortKey(ID, true, true)), ROWS))) {
      assertThat(run(totalLength(scan.then(bufferingStep), concat(NOTE, PADDING))))
          .containsExactly(List.of(ROWS * 100_006L));
    }
  }

  @Test
  void scansColumnWithLongDefaultValueWithinMemoryLimit() {
    scanOfShortNotes();
    ScanColumn added = new ScanColumn(9, DataType.STRING, ColumnSource.VALUE, Optional.of(PADDING));
    Plan scan = Plan.of(new TableScan(7, List.of(added), false));
    assertThat(run(totalLength(scan, column(0, DataType.STRING))))
        .containsExactly(List.of(ROWS * 100_000L));
  }

  @Test
  void splitsBatchWhenExpressionCopiesColumnValue100Times() {
    for (long id = 0; id < 100; id++) {
      table.add(id, "n".repeat(5_000));
    }
    Expression copies =
        new Call(new LibraryCallee("concat"), Collections.nCopies(100, NOTE), DataType.STRING);
    assertThat(run(totalLength(table.scan(), copies))).containsExactly(List.of(50_000_000L));
  }

  @Test
  void shrinksColumnBuffersAfterLongValueToStayWithinMemoryLimit() {
    TableSchema.Builder schema = TableSchema.builder(8, TableName.parse("shop.wide"));
    for (int c = 0; c < 40; c++) {
      schema.column("c" + c, DataType.STRING);
    }
    TestRows wide = new TestRows(schema.build());
    for (int c = 0; c < 40; c++) {
      Object[] row = new Object[40];
      row[c] = "v".repeat(1 << 20);
      wide.add(row);
    }
    // The source's own buffers count too, so it yields one row at a time.
    assertThat(
            TestRows.run(
                PlanRequest.of(wide.scan()),
                wide.source(1),
                new ExecutionLimits(LIMIT, 1 << 20, LIMIT),
                memory))
        .hasSize(40);
  }

  @Test
  void sortsRowsThatAreLargeRelativeToMemoryLimit() {
    for (long id = 0; id < 12; id++) {
      table.add(id, "n".repeat(3 << 20));
    }
    for (int wanted : List.of(2, 12)) {
      Plan top =
          table
              .scan()
              .then(new PlanStep.TopN(List.of(new SortKey(ID, true, true)), wanted))
              .then(new PlanStep.Projection(List.of(ID)));
      assertThat(
              TestRows.run(
                  PlanRequest.of(top),
                  table.source(1),
                  new ExecutionLimits(LIMIT, 1 << 20, LIMIT + (8 << 20)),
                  memory))
          .contains(List.of(11L), List.of(10L));
    }
  }

  @Test
  void capsPlanMemoryAtStorePoolSize() {
    ExecutionLimits limits = new ExecutionLimits(64 << 20, 1 << 20);
    assertThat(limits.within(8L << 30).totalBytesMax()).isEqualTo(256 << 20);
    assertThat(limits.within(100 << 20).totalBytesMax()).isEqualTo(100 << 20);
    assertThat(limits.within(1 << 20).totalBytesMax())
        .as("the largest row still fits")
        .isEqualTo(64 << 20);
  }

  @Test
  void failsOnlyThePlanWhenHeapAllocationFailsWithinBudget() {
    MemoryBudget budget = new MemoryBudget(Long.MAX_VALUE, Long.MAX_VALUE, memory, false);
    // The JVM rejects an array of this length with OutOfMemoryError, whatever its heap size.
    assertThatThrownBy(() -> budget.bytes(Integer.MAX_VALUE))
        .isInstanceOf(OutOfMemoryException.class);
  }

  @Test
  void runsAConditionOfThousandsOfComparisons() {
    List<Expression> alternatives =
        LongStream.range(0, 6_000)
            .<Expression>mapToObj(n -> predicate(ScalarFunction.EQUAL, ID, Literal.of(n * 100)))
            .toList();
    assertThat(
            run(
                scanOfShortNotes()
                    .then(
                        new PlanStep.Selection(
                            List.of(new Call(ScalarFunction.OR, alternatives, DataType.BOOLEAN))))))
        .hasSize(6);
  }

  @Test
  void failsWhenOneRowExceedsMemoryLimit() {
    Plan plan = scanOfShortNotes();
    for (int step = 0; step < 30; step++) {
      plan = plan.then(new PlanStep.Projection(List.of(ID, concat(NOTE, NOTE))));
    }
    Plan doubling = plan;
    assertThatThrownBy(() -> run(doubling))
        .isInstanceOf(MemoryLimitExceeded.class)
        .hasMessageContaining("the limit is " + LIMIT + " bytes");
    assertThat(memory.peakBytes()).isLessThanOrEqualTo(LIMIT);
  }

  @Test
  void failsWhenOneResultRowExceedsMaximumResponseSize() {
    table.add(1L, "n".repeat(1 << 20));
    Plan plan = table.scan().then(new PlanStep.Projection(Collections.nCopies(64, NOTE)));
    assertThatThrownBy(() -> table.run(PlanRequest.of(plan)))
        .isInstanceOf(MemoryLimitExceeded.class)
        .hasMessageContaining("A result batch has");
  }
}
