package io.arrowraft.server.peer;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.MemoryUsage;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Simulates a power loss after a given number of writes to a store's data engine and Raft log. The
 * last of these writes takes effect, and the store executes nothing afterwards.
 */
public final class PowerCut {
  /** Thrown to unwind the running task. The store executes nothing afterwards. */
  static final class Lost extends Error {
    private static final long serialVersionUID = 1L;

    private Lost() {
      super("simulated power loss");
    }
  }

  /** Runs before each point read of the data engine; a test can throw from it. */
  Runnable beforeRead = () -> {};

  private long left = Long.MAX_VALUE;
  private boolean lost;
  private VirtualTimeScheduler.NodeRun life;

  /** Restores power for a new run of the store. */
  void attach(VirtualTimeScheduler.NodeRun newLife) {
    life = newLife;
    lost = false;
    left = Long.MAX_VALUE;
  }

  /** Cuts the power after the given number of additional writes. */
  public void after(long writes) {
    left = writes;
  }

  public boolean isLost() {
    return lost;
  }

  /** Counts a completed data engine write and cuts the power if it was the last one allowed. */
  private void step() {
    if (--left == 0) {
      lost = true;
      life.end();
      throw new Lost();
    }
  }

  private void requirePower() {
    if (lost) {
      throw new Lost();
    }
  }

  /** Counts a completed log write and returns whether its completion callback may run. */
  boolean countLogWrite() {
    if (--left == 0) {
      lost = true;
      life.end();
    }
    return !lost;
  }

  Engine wrap(Engine engine) {
    return new Powered(engine);
  }

  private final class Powered implements Engine {
    private final Engine engine;

    private Powered(Engine engine) {
      this.engine = engine;
    }

    @Override
    public void write(WriteBatch batch, boolean sync) {
      requirePower();
      engine.write(batch, sync);
      step();
    }

    @Override
    public void sync() {
      requirePower();
      engine.sync();
      step();
    }

    @Override
    public SortedFiles sortedFiles() {
      return engine.sortedFiles();
    }

    @Override
    public void ingest(List<SortedFiles.Name> files) {
      requirePower();
      engine.ingest(files);
      step();
    }

    @Override
    public byte[] get(ColumnFamily family, byte[] key) {
      beforeRead.run();
      return engine.get(family, key);
    }

    @Override
    public int get(ColumnFamily family, ByteBuffer key, ByteBuffer value) {
      return engine.get(family, key, value);
    }

    @Override
    public EngineIterator iterator(ColumnFamily family, IterateOptions options) {
      return engine.iterator(family, options);
    }

    @Override
    public EngineSnapshot snapshot() {
      return engine.snapshot();
    }

    @Override
    public long approximateSize(ColumnFamily family, byte[] start, byte[] end) {
      return engine.approximateSize(family, start, end);
    }

    @Override
    public EnginePressure pressure() {
      return engine.pressure();
    }

    @Override
    public MemoryUsage memoryUsage() {
      return engine.memoryUsage();
    }

    @Override
    public void close() {
      engine.close();
    }
  }
}
