package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.WriteCommand;
import io.arrowraft.server.txn.WriteOutcome;
import io.arrowraft.storage.txn.RawValue;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Changes a raw key if its current value matches the expected one.
 *
 * @param expected the expected value, or empty if the key must be absent
 * @param change the change to apply on a match
 * @param nowSeconds current time, used to determine whether a value has expired
 */
public record RawCompareAndSwap(Optional<Bytes> expected, RawWrite.Change change, long nowSeconds)
    implements WriteCommand<RawCompareAndSwap.Result> {

  /**
   * Result of a compare-and-swap.
   *
   * @param swapped whether the change was applied
   * @param previous the previous value, or empty if there was none
   */
  public record Result(boolean swapped, Optional<Bytes> previous) {}

  public RawCompareAndSwap {
    Objects.requireNonNull(expected, "expected");
    Objects.requireNonNull(change, "change");
  }

  @Override
  public Optional<QueryKind> kind() {
    return Optional.of(QueryKind.PUT);
  }

  @Override
  public List<Bytes> latchKeys() {
    return List.of(Bytes.wrap(change.key()));
  }

  @Override
  public long byteSize() {
    return change.byteSize() + expected.map(Bytes::length).orElse(0);
  }

  @Override
  public boolean addsData() {
    return change.value() != null;
  }

  @Override
  public WriteOutcome<Result> evaluate(RegionSnapshot snapshot) {
    RegionBounds.of(snapshot.region()).requireContains(change.key());
    Optional<Bytes> found =
        RawReads.read(snapshot, change.family(), change.key(), nowSeconds).map(RawValue::value);
    if (!found.equals(expected)) {
      return WriteOutcome.unchanged(new Result(false, found));
    }
    return new WriteOutcome<>(new Result(true, found), List.of(change.operation()));
  }
}
