package io.arrowraft.coprocessor.columnar.chunk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.engine.CoprocessorExecutor;
import io.arrowraft.coprocessor.engine.ExecutionLimits;
import io.arrowraft.coprocessor.engine.ExecutionOutcome;
import io.arrowraft.coprocessor.engine.LimitedMemoryAccount;
import io.arrowraft.coprocessor.engine.RandomNestedValues;
import io.arrowraft.coprocessor.engine.RandomPlans;
import io.arrowraft.coprocessor.engine.TestRows;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.plan.ColumnPath;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedTypes;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.CorruptRowException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;

/** Reads generated nested values, whole and by path, from encoded rows and from column chunks. */
class NestedScanTest {
  private static final int DEPTH = 4;

  /** A scan column, and its value as a function of the stored column's value. */
  private record Read(ScanColumn column, UnaryOperator<Object> expected) {}

  @Property(tries = 150, seed = "1")
  void readsValuesAndPathsWithAnEvolvedType(@ForAll long seed) {
    RandomPlans plans = new RandomPlans(seed);
    Random random = plans.random();
    RandomNestedValues generator = new RandomNestedValues(plans);
    DataType written = generator.type(DEPTH);
    Object origin = generator.value(written);
    TestRows table = new TestRows(schema(written));
    TestRows beforeColumn = new TestRows(keyOnly().build());
    List<Object> values = new ArrayList<>();
    int count = 1 + random.nextInt(random.nextInt(20) == 0 ? 1500 : 40);
    for (long id = 0; id < count; id++) {
      boolean absent = random.nextInt(8) == 0;
      Object value = absent ? origin : generator.value(written);
      values.add(value);
      table.add(id, RandomNestedValues.canonical(written, value));
      beforeColumn.add(id);
      if (absent) {
        table.values.set((int) id, beforeColumn.values.get((int) id));
      }
    }
    Column column =
        new Column(
            2,
            "n",
            written,
            true,
            Optional.ofNullable(RandomNestedValues.canonical(written, origin)));
    List<Read> reads = new ArrayList<>();
    addReads(
        schema(written),
        column,
        ColumnPath.WHOLE,
        generator.evolved(written),
        value -> value,
        reads);
    List<ScanColumn> columns = new ArrayList<>(List.of(table.scan().scan().columns().get(0)));
    reads.forEach(read -> columns.add(read.column()));
    List<List<Object>> all = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      List<Object> row = new ArrayList<>(List.of((long) id));
      for (Read read : reads) {
        row.add(read.expected().apply(values.get(id)));
      }
      all.add(row);
    }

    Plan scan = Plan.of(new TableScan(1, columns, false));
    int tested = random.nextInt(1, columns.size());
    Expression present =
        Expression.predicate(
            ScalarFunction.IS_NOT_NULL, Expression.column(tested, columns.get(tested).type()));
    List<List<Object>> last = new ArrayList<>(all.subList(Math.max(0, count - 7), count));
    Collections.reverse(last);
    check(table, scan, random, all);
    check(
        table,
        scan.then(new PlanStep.Selection(List.of(present))).then(new PlanStep.Limit(20)),
        random,
        all.stream().filter(row -> row.get(tested) != null).limit(20).toList());
    check(
        table,
        scan.then(
            new PlanStep.TopN(
                List.of(new SortKey(Expression.column(0, DataType.BIGINT), true, false)), 7)),
        random,
        last);
  }

  /** Adds reads of the value at a path, of its presence, and of all struct fields below it. */
  private static void addReads(
      TableSchema schema,
      Column column,
      ColumnPath path,
      DataType type,
      UnaryOperator<Object> at,
      List<Read> reads) {
    reads.add(
        new Read(
            ScanColumn.of(schema, column, path, type),
            value -> RandomNestedValues.readAs(type, at.apply(value))));
    reads.add(
        new Read(
            ScanColumn.of(
                schema, column, path.extracting(new ColumnPath.Presence()), DataType.BOOLEAN),
            value -> at.apply(value) == null ? null : true));
    if (type instanceof DataType.StructType struct) {
      for (DataType.Field field : struct.fields()) {
        addReads(
            schema,
            column,
            path.field(field.id()),
            field.type(),
            value -> RandomNestedValues.field(at.apply(value), field.id()),
            reads);
      }
    }
  }

  private static void check(TestRows table, Plan plan, Random random, List<List<Object>> expected) {
    PlanRequest request =
        PlanCodec.decode(
            PlanCodec.encode(
                PlanRequest.of(plan).withBatchRowsMax(random.nextBoolean() ? 9 : 4096)));
    ExecutionLimits limits = limits(random.nextBoolean() ? 2048 : 1 << 20);
    int rows = table.keys.size();
    RowSource chunk =
        TestChunks.concatenated(
            List.of(
                TestChunks.window(
                    new ChunkReader(TestChunks.pack(table, plan, 0, rows)).window(0, rows, null))));
    for (RowSource source : List.of(table.source(700), chunk)) {
      LimitedMemoryAccount memory = new LimitedMemoryAccount(Long.MAX_VALUE);
      assertThat(TestRows.run(request, source, limits, memory))
          .as(PlanPrinter.print(plan))
          .isEqualTo(expected);
      assertThat(memory.bytes()).as("memory still reserved after close").isZero();
    }
  }

  @Property(tries = 300, seed = "1")
  void reportsCorruptValuesWithoutOtherFailures(@ForAll long seed) {
    RandomPlans plans = new RandomPlans(seed);
    Random random = plans.random();
    RandomNestedValues generator = new RandomNestedValues(plans);
    DataType type = generator.type(DEPTH);
    TestRows table = new TestRows(schema(type));
    table.add(1L, RandomNestedValues.canonical(type, generator.value(type)));
    byte[] row = table.values.get(0);
    row[random.nextInt(row.length)] = (byte) random.nextInt();
    try {
      assertThat(batchRows(table, limits(1 << 20))).containsExactly(1);
    } catch (CorruptRowException reported) {
      assertThat(reported).message().isNotBlank();
    }
  }

  @Example
  void limitsBatchesByTheExpandedSize() {
    // Each row takes about 100 bytes as stored, and 100 * 50 * 16 bytes in Arrow's layout.
    TestRows table = nullStructs(20, 100);

    assertThat(batchRows(table, limits(200_000))).containsExactly(3, 3, 3, 3, 3, 3, 2);
  }

  @Example
  void rejectsAValueThatExpandsBeyondTheMemoryLimit() {
    TestRows table = nullStructs(1, 100_000);

    assertThatThrownBy(() -> batchRows(table, new ExecutionLimits(8 << 20, 1 << 20, 8 << 20)))
        .isInstanceOf(MemoryLimitExceeded.class);
  }

  private static TestRows nullStructs(int rows, int elements) {
    DataType wide =
        NestedTypes.numbered(
            IntStream.range(0, 50)
                .mapToObj(i -> DataType.field("f" + i, DataType.decimal(38, 0)))
                .toList());
    TestRows table = new TestRows(schema(DataType.array(wide)));
    for (long id = 0; id < rows; id++) {
      table.add(id, Arrays.asList(new Object[elements]));
    }
    return table;
  }

  private static List<Integer> batchRows(TestRows table, ExecutionLimits limits) {
    List<Integer> rows = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CoprocessorExecutor executor =
            CoprocessorExecutor.open(
                PlanRequest.of(table.scan()),
                table.source(700),
                allocator,
                limits,
                new LimitedMemoryAccount(Long.MAX_VALUE))) {
      while (!(executor.outcome() instanceof ExecutionOutcome.Finished)) {
        executor.next().ifPresent(batch -> rows.add(batch.rows()));
      }
    }
    return rows;
  }

  private static ExecutionLimits limits(int batchBytes) {
    return new ExecutionLimits(128 << 20, batchBytes, 128 << 20);
  }

  private static TableSchema.Builder keyOnly() {
    return TableSchema.builder(1, TableName.parse("test.nested"))
        .required("id", DataType.BIGINT)
        .primaryKey("id");
  }

  private static TableSchema schema(DataType type) {
    return keyOnly().column("n", type).build();
  }
}
