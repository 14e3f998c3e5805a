package io.arrowraft.pd.main;

import io.arrowraft.pd.replication.OfflineMember;
import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import io.arrowraft.storage.rocks.DataDirectory;
import io.arrowraft.storage.rocks.RocksEngine;
import io.arrowraft.storage.rocks.RocksMemory;
import io.arrowraft.storage.rocks.RocksOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Reads and creates the data directory of a member that is not running. All methods block. */
public final class PdDirectories {
  static final String ROLE = "pd";
  static final String STATE = "state";

  private static final List<ColumnFamily> STATE_FAMILIES = List.of(ColumnFamily.DEFAULT);
  private static final long MEMORY_BYTES = 32L << 20;

  private PdDirectories() {}

  /** Returns the state of a stopped member, without changing its data. */
  public static PdState read(Path root) {
    FaultHandler faults =
        (component, cause) -> {
          throw new IllegalStateException("Failed to read " + root, cause);
        };
    try (DataDirectory directory = DataDirectory.openExisting(root, ROLE);
        RocksMemory memory = new RocksMemory(MEMORY_BYTES, MEMORY_BYTES);
        RocksEngine state = directory.openReadOnly(STATE, STATE_FAMILIES, memory);
        RocksEngine log =
            directory.openReadOnly(DataDirectory.RAFT_LOG, ColumnFamily.logFamilies(), memory);
        ThreadLoopFactory loops = new ThreadLoopFactory("pd-offline", faults)) {
      return OfflineMember.read(
          new ReplicatedState.Storage(
              new RaftLogEngine(log, loops.newLoop("raft-log"), faults), state));
    }
  }

  /**
   * Creates the directory of the only member of a new group.
   *
   * @param state called once the directory has proven to be writable
   */
  public static void create(
      Path root, long clusterId, long memberId, String name, Supplier<List<StateWrite>> state) {
    try (DataDirectory directory = DataDirectory.open(root, DiskOptions.defaults(), ROLE);
        RocksMemory memory = new RocksMemory(MEMORY_BYTES, MEMORY_BYTES);
        RocksEngine data =
            directory.openEngine(STATE, STATE_FAMILIES, RocksOptions.dataDefaults(), memory)) {
      directory
          .openEngine(
              DataDirectory.RAFT_LOG,
              ColumnFamily.logFamilies(),
              RocksOptions.logDefaults(),
              memory)
          .close();
      if (directory.owner().isPresent() || OfflineMember.exists(data)) {
        throw inUse(root);
      }
      OfflineMember.create(data, clusterId, memberId, name, state.get());
      directory.claim(new DataDirectory.Owner(ROLE, clusterId, memberId));
    }
  }

  /**
   * Checks that no node owns a directory.
   *
   * @throws IllegalStateException if one does
   */
  public static void requireUnused(Path root) {
    if (DataDirectory.ownerOf(root).isPresent()) {
      throw inUse(root);
    }
  }

  private static IllegalStateException inUse(Path root) {
    return new IllegalStateException(
        "Directory %s already contains a node's data. Move it away, or pass an empty directory with --data."
            .formatted(root));
  }
}
