package io.arrowraft.sql.replicate;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.replicate.source.SourcePosition;
import org.junit.jupiter.api.Test;

class SourcePositionTest {
  @Test
  void mergesRangesOfGtidsAndKeepsTagsApart() {
    SourcePosition executed = gtids("a:1-3:5:tag:1,\nb:7");
    assertThat(executed.contains(gtids("a:4"))).isFalse();
    assertThat(executed.contains(gtids("a:tag:2"))).isFalse();
    assertThat(executed.contains(gtids(""))).isTrue();
    assertThat(executed.plus(gtids("a:4")).text()).isEqualTo(withUuids("a:1-5:tag:1,b:7"));
    assertThat(executed.contains(gtids("a:4"))).as("immutable").isFalse();
  }

  @Test
  void ordersFilesByNumber() {
    assertThat(
            new SourcePosition.FileOffset("binlog.1000000", 4)
                .contains(new SourcePosition.FileOffset("binlog.999999", 900)))
        .isTrue();
  }

  private static SourcePosition gtids(String text) {
    return SourcePosition.Gtids.of(withUuids(text));
  }

  private static String withUuids(String text) {
    return text.replaceAll("\\b([ab]):", "00000000-0000-0000-0000-00000000000$1:");
  }
}
