package io.arrowraft.server.txn;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RequestTimes;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands that share a snapshot, a worker task and a log entry. All of them hold their latches, so
 * their keys are disjoint and none could observe another's writes. Moves between threads.
 */
final class WriteGroup {
  /** The request fields that must be equal for commands to be grouped. */
  record Target(long regionId, RegionEpoch epoch, Peer peer, long term) {
    static Target of(RegionContext request) {
      return new Target(request.regionId(), request.epoch(), request.peer(), request.term());
    }
  }

  private final List<PendingWrite<?>> writes = new ArrayList<>(1);
  private final EventLoop loop;

  WriteGroup(PendingWrite<?> first) {
    loop = first.loop;
    writes.add(first);
  }

  /** Adds a command and returns the new size of the group. */
  int add(PendingWrite<?> write) {
    writes.add(write);
    return writes.size();
  }

  EventLoop loop() {
    return loop;
  }

  List<PendingWrite<?>> writes() {
    return writes;
  }

  /** Marks the commands as running once they hold their latches. Called on the scheduler's loop. */
  void begin() {
    for (PendingWrite<?> write : writes) {
      write.stopTimer();
      write.state = PendingWrite.State.RUNNING;
      write.request.times().mark(RequestTimes.Stage.BEGUN);
    }
  }

  boolean needsWorker() {
    return writes.stream().anyMatch(write -> write.command.needsWorker());
  }

  /** Returns the highest priority among the commands. */
  Priority priority() {
    Priority highest = Priority.LOW;
    for (PendingWrite<?> write : writes) {
      Priority priority = write.request.priority();
      highest = priority.compareTo(highest) < 0 ? priority : highest;
    }
    return highest;
  }

  /** Returns the request with the latest deadline. */
  RegionContext request(TimeSource time) {
    RegionContext longest = writes.get(0).request;
    for (PendingWrite<?> write : writes) {
      RegionContext other = write.request;
      if (other.deadline().remaining(time).compareTo(longest.deadline().remaining(time)) > 0) {
        longest = other;
      }
    }
    return longest;
  }

  RequestTimes times() {
    return RequestTimes.together(writes.stream().map(write -> write.request.times()).toList());
  }

  /** Removes and returns the commands that have nothing to write or whose evaluation failed. */
  List<PendingWrite<?>> takeFinished() {
    List<PendingWrite<?>> finished = new ArrayList<>();
    for (PendingWrite<?> write : writes) {
      if (!write.writes()) {
        finished.add(write);
      }
    }
    writes.removeAll(finished);
    return finished;
  }

  /** Returns the mutations of the remaining commands. */
  List<WriteBatch.Operation> mutations() {
    List<WriteBatch.Operation> all = new ArrayList<>();
    writes.forEach(write -> all.addAll(write.outcome.mutations()));
    return all;
  }
}
