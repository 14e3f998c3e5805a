package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.state.StateCopies;
import io.arrowraft.proto.pd.ListRewritesRequest;
import io.arrowraft.proto.pd.ListRewritesResponse;
import io.arrowraft.proto.pd.RecordRewriteRequest;
import io.arrowraft.proto.pd.StateCopy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the record of imports and range deletions on which backups rely. */
class PdRewritesTest {
  private final PdHarness pd = new PdHarness();

  @Test
  void listsEveryRewrittenRangeAlthoughTheirNumberIsLimited() {
    pd.lead().bootstrap();
    recordRewrite("a1", "a2");
    long after = pd.loop.await(pd.leader.timestamps().next(1));
    List<String> starts = IntStream.range(100, 300).mapToObj(i -> "t" + i).toList();
    starts.forEach(start -> recordRewrite(start, start + "z"));

    List<KeyRange> ranges = rewritesSince(pd, after);

    assertThat(ranges).hasSize(99).noneMatch(range -> range.contains(Bytes.ofUtf8("a1")));
    assertThat(starts)
        .allMatch(start -> ranges.stream().anyMatch(range -> range.contains(Bytes.ofUtf8(start))));
  }

  @Test
  void keepsRangesApartAfterGarbageCollectionHasPassedThem() {
    pd.lead().bootstrap();
    recordRewrite("a1", "a2");
    recordRewrite("c1", "c2");
    pd.loop.await(pd.leader.gc().advanceTo(pd.loop.await(pd.leader.timestamps().next(1))));

    recordRewrite("e1", "e2");

    assertThat(rewritesSince(pd, 0))
        .hasSize(3)
        .noneMatch(range -> range.contains(Bytes.ofUtf8("b")));
  }

  @Test
  void recoveryFromACopyWithoutTheLastRewriteCountsAsARewriteOfAllKeys() {
    pd.lead().bootstrap();
    StateCopy copy = StateCopies.of(pd.state, 1);
    long before = pd.loop.await(pd.leader.timestamps().next(1));
    recordRewrite("a1", "a2");

    PdHarness rebuilt = new PdHarness();
    StateCopies.restore(copy, 1, pd.state.timestampLimit() + 1, List.of(), List.of())
        .forEach(record -> rebuilt.state.load(record.key(), record.value()));
    long after = rebuilt.loop.await(rebuilt.lead().leader.timestamps().next(1));

    assertThat(rewritesSince(rebuilt, before)).containsExactly(KeyRange.ALL);
    assertThat(rewritesSince(rebuilt, after)).isEmpty();
  }

  private static List<KeyRange> rewritesSince(PdHarness pd, long after) {
    ListRewritesResponse listed =
        pd.await(
            "ListRewrites",
            ListRewritesRequest.newBuilder().setHeader(pd.header()).setAfter(after).build());
    return listed.getRangesList().stream()
        .map(
            range ->
                KeyRange.of(range.getStartKey().toByteArray(), range.getEndKey().toByteArray()))
        .toList();
  }

  private void recordRewrite(String start, String end) {
    pd.await(
        "RecordRewrite",
        RecordRewriteRequest.newBuilder()
            .setHeader(pd.header())
            .setStartKey(PdHarness.key(start))
            .setEndKey(PdHarness.key(end))
            .build());
  }
}
