package io.arrowraft.simulation.fault;

/** The kinds of injected faults, in addition to the network's random message loss. */
public enum FaultKind {
  /** A store loses power and may lose unsynced writes. */
  CRASH_STORE,
  /** A store's process is killed; its disks keep everything. */
  KILL_STORE,
  /** All stores lose power simultaneously. */
  CRASH_ALL_STORES,
  /** All stores and placement driver members lose power simultaneously. */
  CRASH_EVERYTHING,
  /** A member of the placement driver loses power. */
  CRASH_PLACEMENT,
  /** A client crashes with operations in progress. */
  CRASH_CLIENT,
  /** A client is closed with operations in progress and replaced by a new one. */
  RESTART_CLIENT,
  /** A store transfers its leaderships, shuts down gracefully and restarts. */
  RESTART_STORE,
  /** A placement driver member shuts down gracefully and restarts. */
  RESTART_PLACEMENT,
  /** A client pauses, sometimes for longer than its locks and cached schemas remain valid. */
  PAUSE_CLIENT,
  /** A store pauses, sometimes for longer than a leader lease. */
  PAUSE_STORE,
  /** A placement driver member pauses. */
  PAUSE_PLACEMENT,
  /**
   * One event loop or thread pool of a store or placement driver member blocks, as if on disk I/O.
   */
  STALL_WORKER,
  /** Syncs on one disk stall for 1 to 60 seconds, usually only a few. */
  STALL_DISK,
  /** Syncs on one disk fail; the process must stop and is restarted. */
  FAIL_SYNCS,
  /** A machine's disks are full; the process must stop and is restarted repeatedly. */
  FILL_DISKS,
  /**
   * A store is low on disk space, possibly so low that it rejects new data and leads no regions.
   */
  LACK_ROOM,
  /** A store's engine has a flush and compaction backlog, so writes are throttled or rejected. */
  PRESS_ENGINE,
  /** Bits flip in a replica's data or log, on only one store at a time. */
  TURN_BITS,
  /** Messages from one machine to another are dropped. */
  CUT_LINK,
  /** A store is partitioned from the other stores; clients can still reach all of them. */
  SEPARATE_STORE,
  /** A store is partitioned from all other machines. */
  ISOLATE_STORE,
  /** The stores are partitioned from the placement driver. */
  ISOLATE_PLACEMENT,
  /** A placement driver member is partitioned from the other members. */
  SEPARATE_PLACEMENT,
  /** The stores and placement driver members are partitioned into two random groups. */
  HALVE,
  /** Each store can reach only its two neighbors among the stores. */
  RING,
  /** A store can only send or only receive. */
  ONE_WAY,
  /** A wall clock jumps. */
  SKEW_WALL,
  /** A wall clock jumps back and forth repeatedly. */
  STROBE_WALL,
  /** A monotonic clock runs fast or slow, within the drift that leases tolerate. */
  DRIFT_CLOCK,
  /** A {@link ZonePartition}, which drops packets silently. */
  PARTITION_ZONES
}
