package io.arrowraft.spark.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.codegen.GenerateUnsafeProjection;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Test;
import scala.Option;

class MappedAssignmentTest {
  private static final Column PLACED = Column.of(1, "placed", DataType.TIMESTAMP_NTZ, true);

  @Test
  void convertsLocalTimeInTheSessionsZoneWithAndWithoutGeneratedCode() {
    Expression assigned = assignedInBerlin("2026-07-01T12:00");
    UnsafeProjection generated =
        GenerateUnsafeProjection.generate(Trees.seq(List.of(assigned)), false);
    long expected = DateTimeUtils.instantToMicros(Instant.parse("2026-07-01T10:00:00Z"));

    assertThat(assigned.eval(InternalRow.empty())).isEqualTo(expected);
    assertThat(generated.apply(InternalRow.empty()).getLong(0)).isEqualTo(expected);
    assertThat(assigned.toString()).contains("Europe/Berlin");
  }

  @Test
  void rejectsLocalTimeThatTheZoneSkips() {
    assertThatThrownBy(() -> assignedInBerlin("2026-03-29T02:30").eval(InternalRow.empty()))
        .hasMessageContaining("Europe/Berlin skips that time");
  }

  private static Expression assignedInBerlin(String localTime) {
    SQLConf settings = new SQLConf();
    settings.setConfString("spark.sql.session.timeZone", "Europe/Berlin");
    Cast cast =
        new Cast(
            Literal.create(LocalDateTime.parse(localTime), DataTypes.TimestampNTZType),
            DataTypes.TimestampType,
            Option.empty());
    return SQLConf.withExistingConf(settings, () -> MappedAssignment.of(PLACED, cast));
  }
}
