package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * A RocksDB snapshot. It keeps the engine open, and its native handle is released only after its
 * last read or iterator has finished.
 */
final class RocksSnapshot implements EngineSnapshot {
  private final RocksEngine engine;
  private final Snapshot snapshot;
  private final ReadOptions readOptions;
  private final ReaderGate gate;
  private final ReadBudget budget;

  /**
   * A view closes its iterators, because a read can be abandoned while it is still opening them.
   */
  private final List<EngineIterator> ofView = new ArrayList<>();

  /**
   * Takes a snapshot. The caller must have entered the engine's {@code ReaderGate}; the snapshot
   * leaves it when it is released.
   */
  RocksSnapshot(RocksEngine engine) {
    this.engine = engine;
    this.snapshot = engine.db().getSnapshot();
    this.budget = ReadBudget.UNLIMITED;
    this.readOptions = new ReadOptions().setSnapshot(snapshot);
    this.gate = new ReaderGate("the snapshot", this::release);
  }

  /** Creates a non-blocking view. The caller must have entered the owner's gate. */
  private RocksSnapshot(RocksSnapshot owner) {
    this.engine = owner.engine;
    this.snapshot = owner.snapshot;
    this.budget = new ReadBudget();
    this.readOptions = budget.restrict(new ReadOptions().setSnapshot(snapshot));
    this.gate =
        new ReaderGate(
            "the snapshot",
            () -> {
              readOptions.close();
              owner.gate.leave();
            });
  }

  @Override
  public Optional<EngineSnapshot> nonBlocking() {
    gate.enter();
    return Optional.of(new RocksSnapshot(this));
  }

  @Override
  public byte[] get(ColumnFamily family, byte[] key) {
    gate.enter();
    try {
      byte[] value = engine.read(family, readOptions, key);
      budget.spend(value == null ? 0 : value.length);
      return value;
    } finally {
      gate.leave();
    }
  }

  @Override
  public int get(ColumnFamily family, ByteBuffer key, ByteBuffer value) {
    gate.enter();
    try {
      int size = engine.read(family, readOptions, key, value);
      budget.spend(Math.max(0, size));
      return size;
    } finally {
      gate.leave();
    }
  }

  @Override
  public EngineIterator iterator(ColumnFamily family, IterateOptions options) {
    gate.enter();
    try {
      EngineIterator iterator =
          new RocksIteratorAdapter(engine, family, snapshot, options, gate, budget);
      if (budget != ReadBudget.UNLIMITED) {
        ofView.add(iterator);
      }
      return iterator;
    } catch (RuntimeException e) {
      gate.leave();
      throw e;
    }
  }

  @Override
  public void close() {
    ofView.forEach(EngineIterator::close);
    gate.close();
  }

  private void release() {
    readOptions.close();
    engine.db().releaseSnapshot(snapshot);
    engine.leave();
  }
}
