package io.arrowraft.pd.testing;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.runtime.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An in-memory Raft log store that survives a simulated crash. Writes that are still queued at the
 * crash are lost.
 */
public final class MemoryLog implements LogStore {
  private final TreeMap<Long, GroupLogState> states = new TreeMap<>();
  private final TreeMap<Long, TreeMap<Long, Entry>> logs = new TreeMap<>();
  private final ArrayDeque<LogWrite> queue = new ArrayDeque<>();
  private EventLoop disk;
  private boolean busy;

  public MemoryLog(EventLoop disk) {
    this.disk = disk;
  }

  /** Simulates a crash. The restarted node writes on the given loop. */
  public synchronized void crash(EventLoop next) {
    queue.clear();
    busy = false;
    disk = next;
  }

  /** Returns an independent copy of the durable contents. */
  public synchronized MemoryLog copy() {
    MemoryLog copy = new MemoryLog(disk);
    copy.states.putAll(states);
    logs.forEach((group, entries) -> copy.logs.put(group, new TreeMap<>(entries)));
    return copy;
  }

  /** Returns the number of stored entries. */
  public synchronized int size() {
    return logs.values().stream().mapToInt(TreeMap::size).sum();
  }

  /** Appends a command to the only group's log, as its last leader would have. */
  public synchronized void append(byte[] command) {
    long group = states.firstKey();
    GroupLogState state = states.get(group);
    Entry last = logs.get(group).lastEntry().getValue();
    Entry entry = Entry.normal(last.term(), last.index() + 1, command);
    logs.get(group).put(entry.index(), entry);
    states.put(
        group,
        new GroupLogState(
            state.hardState(), state.truncatedIndex(), state.truncatedTerm(), entry.index()));
  }

  @Override
  public synchronized void submit(LogWrite write) {
    queue.add(write);
    if (!busy) {
      busy = true;
      disk.schedule(Duration.ofMillis(1), this::writeBatch);
    }
  }

  private void writeBatch() {
    List<LogWrite> batch = takeBatch();
    batch.forEach(write -> write.durable().run());
  }

  private synchronized List<LogWrite> takeBatch() {
    busy = false;
    List<LogWrite> batch = new ArrayList<>(queue);
    queue.clear();
    for (LogWrite write : batch) {
      states.put(write.groupId(), write.state());
      TreeMap<Long, Entry> log = logs.computeIfAbsent(write.groupId(), id -> new TreeMap<>());
      if (write.deleteFrom() < write.deleteTo()) {
        log.subMap(write.deleteFrom(), write.deleteTo()).clear();
      }
      write.entries().forEach(entry -> log.put(entry.index(), entry));
    }
    return batch;
  }

  @Override
  public synchronized Optional<GroupLogState> load(long groupId) {
    return Optional.ofNullable(states.get(groupId));
  }

  @Override
  public synchronized List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : logs.get(groupId).subMap(low, high).values()) {
      bytes += entry.sizeBytes();
      if (bytes > bytesMax && !found.isEmpty()) {
        break;
      }
      found.add(entry);
    }
    return found;
  }

  @Override
  public synchronized List<Long> groups() {
    return List.copyOf(states.keySet());
  }
}
