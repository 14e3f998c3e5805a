package io.arrowraft.server.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.RegionBounds;
import io.arrowraft.server.txn.WriteCommand;
import io.arrowraft.server.txn.WriteOutcome;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Blind puts and deletes of raw keys, which read no existing data.
 *
 * @param changes the changes, in order
 * @param serializedWithCas whether to serialize the write with compare-and-swap operations on the
 *     same keys, at extra cost
 */
public record RawWrite(List<Change> changes, boolean serializedWithCas)
    implements WriteCommand<Void> {
  private static final int INLINE_BYTES_MAX = 64 << 10;

  /**
   * A put or delete of one key.
   *
   * @param value the new value, or null to delete the key
   */
  public record Change(ColumnFamily family, byte[] key, RawValue value) {
    public Change {
      Objects.requireNonNull(family, "family");
      Objects.requireNonNull(key, "key");
    }

    long byteSize() {
      return key.length + (value == null ? 0L : value.value().length());
    }

    WriteBatch.Operation operation() {
      return value == null
          ? new WriteBatch.Delete(family, key)
          : new WriteBatch.Put(family, key, value.encode());
    }
  }

  public RawWrite {
    changes = List.copyOf(changes);
  }

  @Override
  public Optional<QueryKind> kind() {
    boolean deletes = !changes.isEmpty() && changes.get(0).value() == null;
    return Optional.of(deletes ? QueryKind.DELETE : QueryKind.PUT);
  }

  @Override
  public List<Bytes> latchKeys() {
    return serializedWithCas
        ? changes.stream().map(change -> Bytes.wrap(change.key())).toList()
        : List.of();
  }

  @Override
  public boolean sharesLatches() {
    return true;
  }

  @Override
  public long byteSize() {
    long bytes = 0;
    for (Change change : changes) {
      bytes += change.byteSize();
    }
    return bytes;
  }

  @Override
  public boolean addsData() {
    return changes.stream().anyMatch(change -> change.value() != null);
  }

  @Override
  public boolean needsWorker() {
    return byteSize() > INLINE_BYTES_MAX;
  }

  @Override
  public WriteOutcome<Void> evaluate(RegionSnapshot snapshot) {
    return new WriteOutcome<>(null, operations(snapshot.region()));
  }

  @Override
  public Optional<WriteOutcome<Void>> evaluateBlindly(Region region) {
    return needsWorker()
        ? Optional.empty()
        : Optional.of(new WriteOutcome<>(null, operations(region)));
  }

  private List<WriteBatch.Operation> operations(Region region) {
    RegionBounds bounds = RegionBounds.of(region);
    List<WriteBatch.Operation> operations = new ArrayList<>(changes.size());
    for (Change change : changes) {
      bounds.requireContains(change.key());
      operations.add(change.operation());
    }
    return operations;
  }
}
