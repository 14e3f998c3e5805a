package io.arrowraft.server.apply;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.ApplyState;
import io.arrowraft.proto.store.CommitMergeCommand;
import io.arrowraft.proto.store.MergeState;
import io.arrowraft.proto.store.RegionCommand;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.ReplayPosition;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.EntryType;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.server.merge.MergeApply;
import io.arrowraft.server.region.InvalidCommandException;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.replica.RegionCommandRules;
import io.arrowraft.server.split.SplitParts;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.RegionSizeStats;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the unapplied log entries of replicas that unsafe recovery has stopped. Every entry
 * counts as committed, because a lost leader may have acknowledged it.
 *
 * <p>Only user data is written. Splits, merges and membership changes are followed in memory, so
 * that the same commands are rejected as in {@link RegionApplier}. The applied index does not
 * advance, so an interrupted replay is simply repeated. Garbage collection commands are skipped.
 */
public final class LogTails {
  private static final Logger LOG = LoggerFactory.getLogger(LogTails.class);
  private static final long PAGE_BYTES = 4L << 20;

  private final Engine engine;
  private final LogStore logs;
  private final IngestApply ingest;
  private final boolean writes;
  private final Map<Long, Tail> tails = new TreeMap<>();
  private final WriteBatch batch = new WriteBatch();

  /** The state of one replica after the entries that have been replayed so far. */
  private static final class Tail {
    private Region region;
    private long index;
    private long term;
    private RegionSizeStats counts;
    private boolean started;

    /** The prepared merge; null if there is none. */
    private MergeState merging;

    /** The latest command in another local log that carries entries of this log; or null. */
    private CommitMergeCommand carrier;

    /** The replica that this one has been merged into; or null. */
    private Tail target;
  }

  private LogTails(Engine engine, LogStore logs, List<RegionState> replicas, boolean writes) {
    this.engine = engine;
    this.logs = logs;
    this.ingest = new IngestApply(engine);
    this.writes = writes;
    for (RegionState state : replicas) {
      ApplyState applied =
          RegionRecords.applyState(engine, state.getRegion().getId()).orElseThrow();
      Tail tail = new Tail();
      tail.region = state.getRegion();
      tail.index = applied.getAppliedIndex();
      tail.term = applied.getAppliedTerm();
      tail.counts = RegionSizeStats.of(applied.getCounts());
      tail.merging = state.hasMerge() ? state.getMerge() : null;
      tails.put(tail.region.getId(), tail);
    }
  }

  /** Determines how far the logs of stopped replicas can be replayed, without writing anything. */
  public static LogTails read(Engine engine, LogStore logs, List<RegionState> replicas) {
    return new LogTails(engine, logs, replicas, false).run();
  }

  /** Writes the data in the logs of stopped replicas to the engine, without a sync. */
  public static LogTails replay(Engine engine, LogStore logs, List<RegionState> replicas) {
    return new LogTails(engine, logs, replicas, true).run();
  }

  /**
   * Returns the position reached in a replica's log, followed by the positions of the replicas that
   * it was merged into.
   */
  public List<ReplayPosition> positions(long regionId) {
    List<ReplayPosition> positions = new ArrayList<>();
    for (Tail tail = tails.get(regionId); tail != null; tail = tail.target) {
      // Entries after a prepared merge have no data, so they do not make a replica newer.
      positions.add(
          ReplayPosition.newBuilder()
              .setRegionId(tail.region.getId())
              .setTerm(tail.merging == null ? tail.term : tail.merging.getCommitTerm())
              .setIndex(tail.merging == null ? tail.index : tail.merging.getCommit())
              .build());
    }
    return positions;
  }

  /** Returns the estimated size of a replica after the replay. */
  public RegionSizeStats counts(long regionId) {
    return tails.get(regionId).counts;
  }

  private LogTails run() {
    for (Tail tail : tails.values()) {
      scan(tail, Long.MAX_VALUE, entry -> findCarrier(tail, entry));
    }
    tails.values().forEach(this::advance);
    flush();
    return this;
  }

  /** A CommitMerge entry carries committed entries of its source, even if it never applies. */
  private boolean findCarrier(Tail tail, Entry entry) {
    RegionCommand command = commandOf(tail, entry);
    if (command.hasCommitMerge()) {
      CommitMergeCommand merge = command.getCommitMerge();
      Tail source = tails.get(merge.getSource().getId());
      if (source != null
          && (source.carrier == null || source.carrier.getCommit() < merge.getCommit())) {
        source.carrier = merge;
      }
    }
    return true;
  }

  private void advance(Tail tail) {
    if (tail.started) {
      return;
    }
    tail.started = true;
    CommitMergeCommand carrier = tail.carrier;
    if (carrier != null) {
      scan(tail, carrier.getMinIndex(), entry -> apply(tail, entry));
      for (Entry entry : MergeApply.carried(carrier, tail.index)) {
        if (entry.index() != tail.index + 1 || !apply(tail, entry)) {
          return;
        }
      }
    }
    scan(tail, Long.MAX_VALUE, entry -> apply(tail, entry));
  }

  /** Visits the log entries after the tail's position and before {@code end}. */
  private void scan(Tail tail, long end, Predicate<Entry> proceed) {
    long id = tail.region.getId();
    try {
      GroupLogState log = logs.load(id).orElse(GroupLogState.EMPTY);
      if (!continues(log, tail)) {
        return;
      }
      long high = Math.min(end, log.lastIndex() + 1);
      for (long next = tail.index + 1; next < high; ) {
        for (Entry entry : logs.entries(id, next, high, PAGE_BYTES)) {
          if (!proceed.test(entry)) {
            return;
          }
          next++;
        }
      }
    } catch (CorruptDataException unreadable) {
      if (unreadable.group().isEmpty()) {
        throw unreadable;
      }
      LOG.atError()
          .addKeyValue("region", id)
          .setCause(unreadable)
          .log("Cannot read the end of a Raft log; unsafe recovery continues without it");
    }
  }

  /** Returns whether the log has entries that follow the tail's position, and has not diverged. */
  private boolean continues(GroupLogState log, Tail tail) {
    if (tail.index >= log.lastIndex() || tail.index < log.truncatedIndex()) {
      return false;
    }
    return tail.index == log.truncatedIndex()
        || logs.entries(tail.region.getId(), tail.index, tail.index + 1, 1).get(0).term()
            == tail.term;
  }

  /** Returns the entry's command, which is empty for an entry without one or an invalid entry. */
  private static RegionCommand commandOf(Tail tail, Entry entry) {
    try {
      return entry.type() == EntryType.MEMBERSHIP || entry.data().length == 0
          ? RegionCommand.getDefaultInstance()
          : RegionCommandRules.command(tail.region, entry.index(), entry.data());
    } catch (InvalidCommandException skippedByAllReplicas) {
      return RegionCommand.getDefaultInstance();
    }
  }

  private static Region afterMembershipChange(Region region, Entry entry) {
    try {
      return PeerChanges.after(
              region, RegionCommandRules.membershipChange(region, entry.index(), entry.data()))
          .orElse(region);
    } catch (InvalidCommandException skippedByAllReplicas) {
      return region;
    }
  }

  /** Replays one entry. Returns false if this store lacks the data that the entry needs. */
  private boolean apply(Tail tail, Entry entry) {
    RegionCommand command = commandOf(tail, entry);
    boolean current = command.getEpoch().equals(tail.region.getRegionEpoch());
    if (entry.type() == EntryType.MEMBERSHIP) {
      tail.region = afterMembershipChange(tail.region, entry);
    } else if (tail.merging != null) {
      if (current && command.getRollbackMerge().getCommit() == tail.merging.getCommit()) {
        tail.region = MergeApply.rolledBack(tail.region);
        tail.merging = null;
      }
    } else if (command.hasData()) {
      if (command.getEpoch().getVersion() == tail.region.getRegionEpoch().getVersion()) {
        Mutations.decode(command.getData()).forEach(operation -> write(tail, operation));
      }
    } else if (current && command.hasSplit()) {
      tail.region = SplitParts.of(tail.region, command.getSplit()).remainder();
    } else if (current && command.hasPrepareMerge()) {
      tail.region = MergeApply.prepared(tail.region);
      tail.merging = MergeApply.state(command.getPrepareMerge(), entry);
    } else if (current && !addForeignData(tail, command)) {
      LOG.atWarn()
          .addKeyValue("region", tail.region.getId())
          .addKeyValue("index", entry.index())
          .addKeyValue("command", command.getCommandCase())
          .log("Unsafe recovery cannot replay a log beyond an entry whose data is missing");
      return false;
    }
    tail.index = entry.index();
    tail.term = entry.term();
    return true;
  }

  /** Replays a command whose data is not in the log. Returns false if that data is missing. */
  private boolean addForeignData(Tail tail, RegionCommand command) {
    if (command.hasCommitMerge()) {
      return absorb(tail, command.getCommitMerge());
    }
    if (!command.hasIngest() || !IngestApply.matchesRegion(command, tail.region)) {
      return true;
    }
    flush();
    command.getIngest().getFilesList().forEach(file -> tail.counts = tail.counts.after(file));
    return writes
        ? ingest.ingestFiles(command.getIngest()).isEmpty()
        : ingest.isStaged(command.getIngest());
  }

  private boolean absorb(Tail tail, CommitMergeCommand merge) {
    Tail source = tails.get(merge.getSource().getId());
    if (source == null) {
      return false;
    }
    advance(source);
    if (source.merging == null || source.merging.getCommit() != merge.getCommit()) {
      return false;
    }
    source.target = tail;
    tail.region = MergeApply.merged(tail.region, source.region);
    return true;
  }

  private void write(Tail tail, WriteBatch.Operation operation) {
    tail.counts = tail.counts.after(operation);
    if (writes) {
      RegionApplier.add(batch, operation);
      if (batch.byteSize() >= PAGE_BYTES) {
        flush();
      }
    }
  }

  private void flush() {
    if (!batch.isEmpty()) {
      engine.write(batch, false);
      batch.clear();
    }
  }
}
