package io.arrowraft.simulation.cluster;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.server.columnar.ChunkFiles;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.store.DiskSpace;
import io.arrowraft.simulation.world.SimulatedNode;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EnginePressure;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** The two disks of a machine that keeps data: that of the state and that of the logs. */
public final class Disks {
  private static final long CAPACITY_BYTES = 1L << 40;

  private final SimulatedWorld world;
  private final Disk data;
  private final Disk log;
  private final RandomGenerator chunkFaults;
  private MemoryChunkFiles chunks = new MemoryChunkFiles();
  private long roomBytes = CAPACITY_BYTES;

  Disks(SimulatedWorld world, SimulatedNode node) {
    this.world = world;
    this.data = new Disk(world, node, "data");
    this.log = new Disk(world, node, "log");
    this.chunkFaults = world.newGenerator("disk/" + node.name() + "/chunks");
  }

  ChunkFiles chunks() {
    return chunks;
  }

  Engine openData() {
    return data.open();
  }

  RaftLogEngine openLog(EventLoop writer, FaultHandler faults) {
    return new RaftLogEngine(log.open(), writer, faults);
  }

  /** What was written to the data disk, durable or not, whatever rots there. */
  Engine dataNow() {
    return data.engine();
  }

  /** What was written to the log disk, durable or not, whatever rots there. */
  Engine logNow() {
    return log.engine();
  }

  Rot rotOfData() {
    return data.rot();
  }

  Rot rotOfLog() {
    return log.rot();
  }

  /** Each disk keeps what was synced, and of the rest what its own dice leave. */
  void crash(boolean losesPower) {
    data.crash(losesPower);
    log.crash(losesPower);
    // A copy, so that the process that has crashed cannot change the files.
    chunks = chunks.copy();
    if (losesPower) {
      chunks.crash(chunkFaults);
    }
  }

  /** Puts empty disks in the place of both. */
  void wipe() {
    data.wipe();
    log.wipe();
    chunks = new MemoryChunkFiles();
  }

  /** Holds up the syncs of one disk. */
  public void stall(boolean ofLog, Duration duration) {
    (ofLog ? log : data).stallUntil(world.nowNanos() + duration.toNanos());
  }

  /** Lets the syncs of one disk fail. */
  public void failSyncs(boolean ofLog) {
    (ofLog ? log : data).setFailsSyncs(true);
  }

  /** How much room there is, on both disks as parts of one device. */
  DiskSpace.Room room() {
    return new DiskSpace.Room(CAPACITY_BYTES, roomBytes);
  }

  /** Leaves so much room, which may be less than a store wants to keep. */
  public void leaveRoom(long bytes) {
    roomBytes = bytes;
  }

  /** Fills both disks, as parts of one device. */
  public void fill() {
    data.setFull(true);
    log.setFull(true);
    chunks.setFailing(true);
  }

  /** Lets the data engine's background work be behind by so many files and buffers. */
  public void press(int level0Files, int fullBuffers) {
    data.press(new EnginePressure(level0Files, fullBuffers, 0, false));
  }

  /** Ends every fault but a stall that has begun, which ends by itself. */
  public void repair() {
    roomBytes = CAPACITY_BYTES;
    chunks.setFailing(false);
    for (Disk disk : List.of(data, log)) {
      disk.setFailsSyncs(false);
      disk.setFull(false);
      disk.press(EnginePressure.NONE);
    }
  }
}
