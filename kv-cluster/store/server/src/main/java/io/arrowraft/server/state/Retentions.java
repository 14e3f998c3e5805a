package io.arrowraft.server.state;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.CollectCommand;
import io.arrowraft.proto.store.Mutation;
import io.arrowraft.proto.store.MutationKind;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.RetainedRange;
import io.arrowraft.proto.store.Retention;
import io.arrowraft.storage.engine.EngineReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Operations on a region's {@link Retention}, the record of how far its versions were collected.
 * The timestamp of a key never decreases, whatever a command requests (correctness rule 47). All
 * keys are encoded.
 */
public final class Retentions {
  private Retentions() {}

  /** Reads the record of a region. It has no ranges if the region has none yet. */
  public static Retention stored(EngineReader engine, Region region) {
    return RegionRecords.regionState(engine, region.getId())
        .map(RegionState::getRetention)
        .orElse(Retention.getDefaultInstance());
  }

  public static RetainedRange range(KeyRange keys, long since) {
    return RetainedRange.newBuilder()
        .setStartKey(ByteString.copyFrom(keys.start().unsafeArray()))
        .setEndKey(ByteString.copyFrom(keys.end().unsafeArray()))
        .setSince(since)
        .build();
  }

  public static KeyRange keysOf(RetainedRange range) {
    return KeyRange.of(range.getStartKey().toByteArray(), range.getEndKey().toByteArray());
  }

  /** Returns the parts of the ranges that are in a region, in key order. */
  public static List<RetainedRange> within(List<RetainedRange> ranges, Region region) {
    KeyRange bounds =
        KeyRange.of(region.getStartKey().toByteArray(), region.getEndKey().toByteArray());
    return ranges.stream()
        .flatMap(
            each ->
                keysOf(each).intersection(bounds).map(in -> range(in, each.getSince())).stream())
        .sorted(Comparator.comparing(each -> keysOf(each).start()))
        .toList();
  }

  /** Returns the timestamp since which all changes of the keys exist, if they are all retained. */
  public static OptionalLong since(Retention retention, KeyRange keys) {
    Bytes next = keys.start();
    long since = 0;
    for (RetainedRange range : retention.getRangesList()) {
      KeyRange retained = keysOf(range);
      if (retained.contains(next)) {
        since = Timestamps.max(since, range.getSince());
        next = retained.end();
        if (next.isEmpty() || !keys.contains(next)) {
          return OptionalLong.of(since);
        }
      }
    }
    return OptionalLong.empty();
  }

  /** Returns the ranges with the timestamps that they have after a command has requested them. */
  public static List<RetainedRange> granted(Retention retention, List<RetainedRange> wanted) {
    return wanted.stream()
        .map(
            range -> {
              long since = since(retention, keysOf(range)).orElse(retention.getCollected());
              return range.toBuilder().setSince(Timestamps.max(since, range.getSince())).build();
            })
        .toList();
  }

  /** Returns the record after a command. A range deletion ends only the retention of its keys. */
  public static Retention after(Retention retention, CollectCommand command, Region region) {
    List<KeyRange> deleted =
        command.getMutationsList().stream()
            .filter(mutation -> mutation.getKind() == MutationKind.DELETE_RANGE)
            .map(Retentions::keysOf)
            .toList();
    List<RetainedRange> ranges =
        deleted.isEmpty()
            ? granted(retention, within(command.getRetainedList(), region))
            : retention.getRangesList().stream()
                .filter(
                    range ->
                        deleted.stream().allMatch(keys -> keysOf(range).within(keys).isEmpty()))
                .toList();
    return of(Timestamps.max(retention.getCollected(), command.getSafePoint()), ranges);
  }

  private static KeyRange keysOf(Mutation deletion) {
    return KeyRange.of(deletion.getKey().toByteArray(), deletion.getValue().toByteArray());
  }

  /** Returns the record of one part of a split. */
  public static Retention part(Retention whole, Region part) {
    return of(whole.getCollected(), within(whole.getRangesList(), part));
  }

  /** Returns the record of the region that results from a merge. */
  public static Retention merged(Retention target, Retention source, Region merged) {
    List<RetainedRange> both = new ArrayList<>(target.getRangesList());
    both.addAll(source.getRangesList());
    return of(Timestamps.max(target.getCollected(), source.getCollected()), within(both, merged));
  }

  private static Retention of(long collected, List<RetainedRange> ranges) {
    return Retention.newBuilder().setCollected(collected).addAllRanges(ranges).build();
  }
}
