package io.arrowraft.server.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CollectCommand;
import io.arrowraft.proto.store.MutationKind;
import io.arrowraft.proto.store.RetainedRange;
import io.arrowraft.proto.store.Retention;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionsTest {
  private static final Region ALL = region("", "");
  private static final Retention NEW = Retention.getDefaultInstance();

  private static Region region(String start, String end) {
    return Region.newBuilder()
        .setStartKey(ByteString.copyFromUtf8(start))
        .setEndKey(ByteString.copyFromUtf8(end))
        .build();
  }

  private static KeyRange keys(String start, String end) {
    return new KeyRange(Bytes.ofUtf8(start), Bytes.ofUtf8(end));
  }

  private static RetainedRange range(String start, String end, long since) {
    return Retentions.range(keys(start, end), since);
  }

  private static Retention collect(
      Retention before, Region region, long safePoint, RetainedRange... retained) {
    return Retentions.after(
        before,
        CollectCommand.newBuilder()
            .setSafePoint(safePoint)
            .addAllRetained(List.of(retained))
            .build(),
        region);
  }

  @Test
  void neverClaimsVersionsThatWereCollected() {
    Retention late = collect(collect(NEW, ALL, 50), ALL, 60, range("b", "d", 10));
    assertThat(Retentions.since(late, keys("b", "c"))).hasValue(50);
    assertThat(Retentions.since(late, keys("c", "e"))).isEmpty();

    Retention longer =
        collect(collect(late, ALL, 90, range("b", "d", 70)), ALL, 100, range("b", "d", 20));
    assertThat(Retentions.since(longer, keys("b", "d"))).hasValue(70);

    Retention resumed = collect(collect(longer, ALL, 110), ALL, 120, range("b", "d", 20));
    assertThat(Retentions.since(resumed, keys("b", "d"))).hasValue(110);
  }

  @Test
  void survivesSplitAndMerge() {
    Retention whole = collect(NEW, ALL, 60, range("b", "d", 10));
    Retention left =
        collect(Retentions.part(whole, region("", "c")), region("", "c"), 90, range("b", "d", 20));

    Retention merged = Retentions.merged(Retentions.part(whole, region("c", "")), left, ALL);

    assertThat(Retentions.since(merged, keys("c", "d"))).hasValue(10);
    assertThat(collect(merged, ALL, 100, range("b", "d", 10)).getRangesList())
        .containsExactly(range("b", "d", 20));
  }

  @Test
  void rangeDeletionEndsOnlyTheRetentionOfItsKeys() {
    CollectCommand.Builder deletion = CollectCommand.newBuilder().setSafePoint(70);
    deletion
        .addMutationsBuilder()
        .setKind(MutationKind.DELETE_RANGE)
        .setKey(ByteString.copyFromUtf8("a"))
        .setValue(ByteString.copyFromUtf8("c"));

    Retention after =
        Retentions.after(
            collect(NEW, ALL, 60, range("b", "d", 10), range("e", "f", 10)), deletion.build(), ALL);

    assertThat(after.getRangesList()).containsExactly(range("e", "f", 10));
    assertThat(Retentions.granted(after, List.of(range("b", "d", 10))))
        .containsExactly(range("b", "d", 70));
  }
}
