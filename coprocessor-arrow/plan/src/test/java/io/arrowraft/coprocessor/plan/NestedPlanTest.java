package io.arrowraft.coprocessor.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.coprocessor.plan.proto.EncodedPlan;
import io.arrowraft.coprocessor.plan.proto.TypeKind;
import io.arrowraft.function.Text;
import io.arrowraft.function.json.JsonPath;
import io.arrowraft.function.json.SparkJsonPath;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantPath;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class NestedPlanTest {
  private static final DataType ADDRESS =
      DataType.parse("STRUCT<city: STRING, tags#3: ARRAY<MAP<STRING, VARIANT>>>");
  private static final ColumnPath CITY = ColumnPath.WHOLE.field(1);

  private static ScanColumn column(DataType type, ColumnPath path) {
    return new ScanColumn(2, type, ColumnSource.VALUE, Optional.empty(), false, path);
  }

  private static Plan scan(ScanColumn... columns) {
    return Plan.of(new TableScan(7, List.of(columns), false));
  }

  private static byte[] encode(Plan plan) {
    return PlanCodec.encode(PlanRequest.of(plan));
  }

  @Test
  void roundTripsAndPrintsPathsAndNestedTypes() {
    Plan plan =
        scan(
            column(ADDRESS, ColumnPath.WHOLE),
            column(DataType.STRING, CITY),
            column(DataType.BOOLEAN, CITY.extracting(new ColumnPath.Presence())),
            column(DataType.VARIANT, CITY.field(4)));

    assertThat(PlanCodec.decode(encode(plan)).plan()).isEqualTo(plan);
    assertThat(PlanPrinter.print(plan)).contains("#2.1 STRING, #2.1? BOOLEAN, #2.1.4 VARIANT");
  }

  @Test
  void roundTripsJsonStepsAndRejectsWildcards() throws IOException {
    var mysql =
        new ColumnPath.MySqlJsonValue(
            JsonPath.of(Text.of("$.\"a b\"[last]")), ColumnPath.MySqlJsonValue.Form.UNQUOTED);
    var spark =
        new ColumnPath.SparkJsonValue(
            SparkJsonPath.of(Text.of("$['a'][0]")), FloatingDigits.BEFORE_JAVA_19);
    Plan plan =
        scan(
            column(DataType.STRING, CITY.extracting(mysql)),
            column(DataType.STRING, CITY.extracting(spark)));
    assertThat(PlanCodec.decode(encode(plan)).plan()).isEqualTo(plan);

    EncodedPlan.Builder encoded = EncodedPlan.parseFrom(encode(plan)).toBuilder();
    encoded
        .getNodesBuilder(0)
        .getTableScanBuilder()
        .getColumnsBuilder(0)
        .getPathBuilder()
        .getMysqlJsonBuilder()
        .setPath("$.*");
    assertThatThrownBy(() -> PlanCodec.decode(encoded.build().toByteArray()))
        .isInstanceOf(PlanException.class);
  }

  @Test
  void roundTripsVariantStepsAndRejectsMalformedOnes() throws IOException {
    var value =
        new ColumnPath.VariantValue(
            VariantPath.parse("$['a'][0]"), ZoneId.of("Asia/Tokyo"), FloatingDigits.BEFORE_JAVA_19);
    var rest = new ColumnPath.VariantRemainder(value, DataType.DATE);
    Plan plan =
        scan(
            column(DataType.DATE, CITY.extracting(value)),
            column(DataType.BOOLEAN, CITY.extracting(rest)));
    assertThat(PlanCodec.decode(encode(plan)).plan()).isEqualTo(plan);
    assertThat(PlanPrinter.print(plan)).contains("#2.1:$.a[0] DATE, #2.1:$.a[0] not DATE BOOLEAN");

    List<Consumer<io.arrowraft.coprocessor.plan.proto.ScanColumn.Builder>> corruptions =
        List.of(
            column -> column.getPathBuilder().getVariantBuilder().setPath("a"),
            column -> column.getPathBuilder().getVariantBuilder().setPath("$" + ".a".repeat(5000)),
            column -> column.getPathBuilder().getVariantBuilder().setTimeZone("Mars/Olympus"),
            column -> column.getPathBuilder().getVariantBuilder().setRemainderOf(column.getType()),
            column -> column.getTypeBuilder().setKind(TypeKind.KIND_BINARY));
    for (var corruption : corruptions) {
      EncodedPlan.Builder encoded = EncodedPlan.parseFrom(encode(plan)).toBuilder();
      corruption.accept(encoded.getNodesBuilder(0).getTableScanBuilder().getColumnsBuilder(0));
      assertThatThrownBy(() -> PlanCodec.decode(encoded.build().toByteArray()))
          .isInstanceOf(PlanException.class);
    }
  }

  /** An older store ignores unknown fields, but rejects an unknown source. */
  @Test
  void encodesAPathAsASeparateSource() throws IOException {
    var encoded = EncodedPlan.parseFrom(encode(scan(column(DataType.STRING, CITY))));

    assertThat(encoded.getNodes(0).getTableScan().getColumns(0).getSourceValue()).isEqualTo(22);
  }

  @Test
  void rejectsMalformedPathsAndTypes() throws IOException {
    List<Consumer<io.arrowraft.coprocessor.plan.proto.ScanColumn.Builder>> corruptions =
        List.of(
            column -> column.getPathBuilder().clearExtraction(),
            column -> column.getPathBuilder().setPresence(true),
            column -> column.getPathBuilder().addFieldIds(0),
            column -> column.getPathBuilder().addAllFieldIds(Collections.nCopies(1000, 1)),
            column -> column.getTypeBuilder().setNestedSql("STRUCT<a"),
            column -> column.getTypeBuilder().setNestedSql("BIGINT" + " UNSIGNED".repeat(50_000)),
            column -> column.getTypeBuilder().setNestedSql("ARRAY<".repeat(50_000)),
            column -> column.getTypeBuilder().setNestedSql("STRUCT<" + "a DATE,".repeat(400_000)));
    for (var corruption : corruptions) {
      EncodedPlan.Builder plan =
          EncodedPlan.parseFrom(encode(scan(column(ADDRESS, CITY)))).toBuilder();
      corruption.accept(plan.getNodesBuilder(0).getTableScanBuilder().getColumnsBuilder(0));

      assertThatThrownBy(() -> PlanCodec.decode(plan.build().toByteArray()))
          .isInstanceOf(PlanException.class);
    }
  }

  @Test
  void acceptsNestedValuesOnlyInNullTestsAndCounts() {
    for (DataType type : List.of(ADDRESS, DataType.VARIANT)) {
      Plan scan = scan(column(type, ColumnPath.WHOLE));
      Expression value = Expression.column(0, type);
      encode(
          scan.then(
                  new PlanStep.Selection(
                      List.of(Expression.predicate(ScalarFunction.IS_NULL, value))))
              .then(
                  new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.count(value)))));

      for (PlanStep step :
          List.of(
              new PlanStep.Selection(
                  List.of(Expression.predicate(ScalarFunction.EQUAL, value, value))),
              new PlanStep.Projection(
                  List.of(Expression.call("spark.greatest", type, value, value))),
              new PlanStep.Projection(
                  List.of(new Expression.PathReference(0, CITY, DataType.STRING, "a.city"))),
              new PlanStep.PartialAggregation(List.of(value), List.of()),
              new PlanStep.PartialAggregation(List.of(), List.of(AggregateCall.min(value))),
              new PlanStep.TopN(List.of(new SortKey(value, false, false)), 1))) {
        assertThatThrownBy(() -> encode(scan.then(step)))
            .as("%s", step)
            .isInstanceOf(PlanException.class);
      }
    }
  }

  @Test
  void scansOfDifferentFieldsOfAnArrayShareAChunkColumn() {
    ScanColumn first = column(DataType.parse("ARRAY<STRUCT<a: DATE>>"), CITY);
    ScanColumn second = column(DataType.parse("ARRAY<STRUCT<b#2: DATE>>"), CITY);

    assertThat(first.inChunk()).isEqualTo(second.inChunk());
    assertThat(first.inChunk()).isNotEqualTo(column(first.type(), CITY.field(1)).inChunk());
  }
}
