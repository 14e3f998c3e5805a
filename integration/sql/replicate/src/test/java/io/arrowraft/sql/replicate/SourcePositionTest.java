package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.replicate.source.SourcePosition;
import org.junit.jupiter.api.Test;

class SourcePositionTest {
  @Test
  void mergesRangesOfGtidsAndKeepsTagsApart() {
    SourcePosition executed = SourcePosition.parse("GTID a:1-3:5:tag:1,\nb:7");
    assertThat(executed.contains(SourcePosition.parse("GTID a:4"))).isFalse();
    assertThat(executed.contains(SourcePosition.parse("GTID a:tag:2"))).isFalse();
    assertThat(executed.contains(SourcePosition.parse("GTID "))).isTrue();
    assertThat(executed.plus(SourcePosition.parse("GTID a:4")).text())
        .isEqualTo("a:1-5,a:tag:1-1,b:7-7");
    assertThat(executed.contains(SourcePosition.parse("GTID a:4"))).as("immutable").isFalse();
  }

  @Test
  void ordersFilesByNumber() {
    assertThat(
            SourcePosition.parse("file binlog.1000000:4")
                .contains(SourcePosition.parse("file binlog.999999:900")))
        .isTrue();
  }
}
