package io.arrowraft.spark.planner.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.PlanCodec;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.spark.FakeTikvCluster;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.apache.spark.sql.connector.expressions.Cast;
import org.apache.spark.sql.connector.expressions.Expression;
import org.apache.spark.sql.connector.expressions.Expressions;
import org.apache.spark.sql.connector.expressions.GeneralScalarExpression;
import org.apache.spark.sql.connector.expressions.LiteralValue;
import org.apache.spark.sql.connector.expressions.NullOrdering;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;
import org.apache.spark.sql.connector.expressions.aggregate.AggregateFunc;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.aggregate.Count;
import org.apache.spark.sql.connector.expressions.aggregate.CountStar;
import org.apache.spark.sql.connector.expressions.aggregate.Max;
import org.apache.spark.sql.connector.expressions.aggregate.Min;
import org.apache.spark.sql.connector.expressions.aggregate.Sum;
import org.apache.spark.sql.connector.expressions.filter.Predicate;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Test;

class TikvScanBuilderTest {
  private static final TableSchema SCHEMA =
      TableSchema.builder(7, TableName.parse("shop.all"))
          .required("id", DataType.BIGINT)
          .column("flag", DataType.BOOLEAN)
          .column("tiny", DataType.TINYINT)
          .column("small", DataType.SMALLINT)
          .column("pieces", DataType.INTEGER)
          .column("total", DataType.BIGINT_UNSIGNED)
          .column("ratio", DataType.FLOAT)
          .column("rate", DataType.DOUBLE)
          .column("price", DataType.decimal(15, 2))
          .column("wide", DataType.decimal(38, 6))
          .column("name", DataType.STRING)
          .column("raw", DataType.BINARY)
          .column("day", DataType.DATE)
          .column("moment", DataType.TIMESTAMP)
          .column("local", DataType.TIMESTAMP_NTZ)
          .column("extra", DataType.JSON)
          .primaryKey("id")
          .build();

  private static TikvScanBuilder builder() {
    FakeTikvCluster cluster = FakeTikvCluster.at("unasked:2379");
    return new TikvScanBuilder(
        cluster, SCHEMA, TikvReadOptions.defaults(), QueryTimestamp.fixed(cluster, 1));
  }

  /** Encodes and decodes the plan as a store would, which fails for an invalid plan. */
  private static PlanRequest planOf(TikvScanBuilder builder) {
    TikvBatch batch = ((RuntimeFilteredBatch) builder.build().toBatch()).unfiltered();
    // Spark prints pushed operations in its log and in EXPLAIN, so printing must not fail.
    assertThat(Arrays.toString(builder.pushedFilters())).isNotBlank();
    assertThat(batch.spec().describe()).isNotBlank();
    return PlanCodec.decode(PlanCodec.encode(batch.spec().request()));
  }

  /** For any pushdown that Spark offers, the builder accepts only what the stores can run. */
  @Property(tries = 1_000)
  void acceptedPushdownAlwaysYieldsValidPlan(@ForAll long seed) {
    RandomPushdowns offers = new RandomPushdowns(new Random(seed));
    TikvScanBuilder builder = builder();
    Predicate[] predicates = offers.some(3, () -> offers.condition(4)).toArray(Predicate[]::new);
    Predicate[] residual = builder.pushPredicates(predicates);
    assertThat(Stream.concat(Arrays.stream(residual), Arrays.stream(builder.pushedFilters())))
        .containsExactlyInAnyOrder(predicates);
    boolean aggregated = false;
    if (residual.length == 0) {
      switch (offers.random.nextInt(4)) {
        case 0, 1 -> aggregated = builder.pushAggregation(offers.aggregation());
        case 2 -> builder.pushLimit(offers.random.nextInt(100));
        default -> builder.pushTopN(offers.order(), offers.random.nextInt(200_000));
      }
    }
    if (!aggregated) {
      builder.pruneColumns(offers.columns());
    }
    planOf(builder);
  }

  @Test
  void leavesEmptyAggregationToSpark() {
    assertThat(builder().pushAggregation(new Aggregation(new AggregateFunc[0], new Expression[0])))
        .isFalse();
  }

  @Test
  void oversizedInListDoesNotBlockOtherPredicates() {
    Predicate few = new Predicate("IS_NULL", new Expression[] {Expressions.column("name")});
    Predicate many =
        RandomPushdowns.in("id", IntStream.range(0, 30_000).mapToObj(Long::valueOf).toList());
    TikvScanBuilder builder = builder();
    assertThat(builder.pushPredicates(new Predicate[] {many, few})).containsExactly(many);
    assertThat(builder.pushedFilters()).containsExactly(few);
  }

  /** Column pruning adds a projection to the plan when earlier pushdown can no longer be undone. */
  @Test
  void columnPruningDoesNotPushPlanOverSizeLimit() {
    for (int size = 19_994; size < 20_000; size++) {
      TikvScanBuilder builder = builder();
      builder.pushPredicates(
          new Predicate[] {
            RandomPushdowns.in("id", IntStream.range(0, size).mapToObj(Long::valueOf).toList())
          });
      builder.pruneColumns(
          new StructType(
              new StructField[] {
                DataTypes.createStructField("rate", DataTypes.DoubleType, true),
                DataTypes.createStructField("name", DataTypes.StringType, true)
              }));
      planOf(builder);
    }
  }

  /** Generates random expressions, including some that Spark's optimizer would never send. */
  private record RandomPushdowns(Random random) {
    private static final List<String> COMPARISONS = List.of("=", "<>", "<=>", "<", "<=", ">", ">=");
    private static final List<String> ARITHMETIC = List.of("+", "-", "*", "/", "%");

    static Predicate in(String column, List<Long> values) {
      List<Expression> children = new ArrayList<>(List.of(Expressions.column(column)));
      values.forEach(value -> children.add(new LiteralValue<>(value, DataTypes.LongType)));
      return new Predicate("IN", children.toArray(Expression[]::new));
    }

    <T> List<T> some(int max, java.util.function.Supplier<T> each) {
      return Stream.generate(each).limit(random.nextInt(max + 1)).toList();
    }

    private <T> T one(List<T> of) {
      return of.get(random.nextInt(of.size()));
    }

    private StructField column() {
      return one(Arrays.asList(schema().fields()));
    }

    private static StructType schema() {
      return io.arrowraft.spark.planner.types.SparkTypes.schema(SCHEMA);
    }

    Predicate condition(int depth) {
      org.apache.spark.sql.types.DataType type = column().dataType();
      return switch (depth == 0 ? random.nextInt(4) : random.nextInt(10)) {
        case 0 -> predicate(random.nextBoolean() ? "IS_NULL" : "IS_NOT_NULL", value(type, depth));
        case 1, 2 -> {
          // Occasionally use mismatched types.
          org.apache.spark.sql.types.DataType other =
              random.nextInt(8) == 0 ? column().dataType() : type;
          yield predicate(one(COMPARISONS), value(type, depth), value(other, depth));
        }
        case 3 -> {
          List<Expression> list = new ArrayList<>(List.of(value(type, depth)));
          list.addAll(some(random.nextInt(200) == 0 ? 30_000 : 5, () -> literal(type)));
          yield new Predicate("IN", list.toArray(Expression[]::new));
        }
        case 4 ->
            predicate(
                one(List.of("STARTS_WITH", "ENDS_WITH", "CONTAINS")),
                value(DataTypes.StringType, depth - 1),
                value(DataTypes.StringType, 0));
        case 5 -> predicate("NOT", condition(depth - 1));
        case 6 -> predicate("BOOLEAN_EXPRESSION", value(DataTypes.BooleanType, depth - 1));
        case 7 -> {
          Predicate chain = condition(0);
          for (int i = random.nextInt(20) == 0 ? 150 : 3; i > 0; i--) {
            chain = predicate("OR", chain, condition(0));
          }
          yield chain;
        }
        default ->
            predicate(
                random.nextBoolean() ? "AND" : "OR", condition(depth - 1), condition(depth - 1));
      };
    }

    private static Predicate predicate(String name, Expression... children) {
      return new Predicate(name, children);
    }

    Expression value(org.apache.spark.sql.types.DataType type, int depth) {
      return switch (depth <= 0 ? random.nextInt(4) : random.nextInt(8)) {
        case 0 -> literal(type);
        case 1, 2, 3 ->
            Expressions.column(
                one(Arrays.stream(schema().fields())
                        .filter(field -> field.dataType().equals(type))
                        .toList())
                    .name());
        case 4 -> {
          org.apache.spark.sql.types.DataType from = column().dataType();
          yield new Cast(value(from, depth - 1), from, type);
        }
        case 5 ->
            new GeneralScalarExpression(
                "CASE_WHEN",
                new Expression[] {
                  condition(depth - 1), value(type, depth - 1), value(type, depth - 1)
                });
        case 6 -> new GeneralScalarExpression("-", new Expression[] {value(type, depth - 1)});
        default ->
            new GeneralScalarExpression(
                one(ARITHMETIC), new Expression[] {value(type, depth - 1), value(type, depth - 1)});
      };
    }

    private Expression literal(org.apache.spark.sql.types.DataType type) {
      return new LiteralValue<>(random.nextInt(6) == 0 ? null : content(type), type);
    }

    private Object content(org.apache.spark.sql.types.DataType type) {
      int number = random.nextInt(100);
      return switch (type.typeName().replaceAll("\\(.*", "")) {
        case "boolean" -> random.nextBoolean();
        case "byte" -> (byte) number;
        case "short" -> (short) number;
        case "integer", "date" -> number;
        case "long", "timestamp", "timestamp_ntz" -> random.nextLong();
        case "float" -> (float) number;
        case "double" -> random.nextBoolean() ? Double.NaN : number;
        case "decimal" -> Decimal.apply(number);
        case "binary" -> new byte[number];
        default -> UTF8String.fromString("x".repeat(random.nextInt(500) == 0 ? 5 << 20 : number));
      };
    }

    Aggregation aggregation() {
      return new Aggregation(
          some(3, this::function).toArray(AggregateFunc[]::new),
          some(3, () -> value(column().dataType(), 1)).toArray(Expression[]::new));
    }

    private AggregateFunc function() {
      Expression argument = value(column().dataType(), 2);
      return switch (random.nextInt(5)) {
        case 0 -> new CountStar();
        case 1 -> new Count(argument, random.nextInt(4) == 0);
        case 2 -> new Sum(argument, random.nextInt(4) == 0);
        case 3 -> new Min(argument);
        default -> new Max(argument);
      };
    }

    SortOrder[] order() {
      return some(
              3,
              () ->
                  Expressions.sort(
                      value(column().dataType(), 2),
                      one(List.of(SortDirection.values())),
                      one(List.of(NullOrdering.values()))))
          .toArray(SortOrder[]::new);
    }

    StructType columns() {
      return new StructType(
          Arrays.stream(schema().fields())
              .filter(field -> random.nextBoolean())
              .toArray(StructField[]::new));
    }
  }
}
