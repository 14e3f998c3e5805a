package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One reader's use of a {@link SharedSnapshot}. It keeps the engine open until its last read or
 * iterator has finished.
 */
final class RocksSnapshot implements EngineSnapshot {
  private final RocksEngine engine;
  private final SharedSnapshot shared;
  private final ReaderGate gate;
  private final ReadBudget budget;

  /**
   * A view closes its iterators, because a read can be abandoned while it is still opening them.
   */
  private final List<EngineIterator> ofView = new ArrayList<>();

  /** Takes over one use of the shared snapshot. */
  RocksSnapshot(RocksEngine engine, SharedSnapshot shared, ReadBudget budget) {
    this.engine = engine;
    this.shared = shared;
    this.budget = budget;
    this.gate = new ReaderGate("the snapshot", shared::release);
  }

  @Override
  public OptionalLong sequence() {
    return OptionalLong.of(shared.sequence());
  }

  @Override
  public Optional<EngineSnapshot> nonBlocking() {
    gate.enter();
    try {
      return Optional.of(new RocksSnapshot(engine, shared.retain(), new ReadBudget()));
    } finally {
      gate.leave();
    }
  }

  @Override
  public byte[] get(ColumnFamily family, byte[] key) {
    gate.enter();
    try {
      byte[] value = engine.read(family, shared.options(budget), key);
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
      int size = engine.read(family, shared.options(budget), key, value);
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
      NativeIterator opened = shared.iterator(family, options, budget);
      EngineIterator iterator =
          new RocksIteratorAdapter(
              opened,
              budget,
              () -> {
                shared.recycle(opened);
                gate.leave();
              });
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
}
