package io.arrowraft.server.peer;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.storage.engine.CorruptDataException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * In-memory Raft log store. A write becomes durable one millisecond after submission, unless the
 * node crashes first.
 */
public final class TestLogs implements LogStore {
  private final VirtualTimeScheduler world;
  private final TreeMap<Long, GroupLogState> states = new TreeMap<>();
  private final TreeMap<Long, TreeMap<Long, Entry>> entries = new TreeMap<>();
  private final List<Runnable> held = new ArrayList<>();
  private boolean stalled;
  private final TreeSet<Long> lostStates = new TreeSet<>();
  private final TreeMap<Long, Long> lostEntries = new TreeMap<>();
  private VirtualTimeScheduler.NodeRun life;
  private PowerCut power;

  TestLogs(VirtualTimeScheduler world) {
    this.world = world;
  }

  /** Attaches a node that never loses power. */
  void attach(VirtualTimeScheduler.NodeRun newLife) {
    attach(newLife, new PowerCut());
  }

  /** Associates all subsequent writes with the given run of the node. */
  void attach(VirtualTimeScheduler.NodeRun newLife, PowerCut newPower) {
    life = newLife;
    power = newPower;
  }

  /** Simulates a disk stall: subsequent writes do not become durable until {@link #resume}. */
  public void stall() {
    stalled = true;
  }

  /** Ends the stall and makes the pending writes durable, in order. */
  public void resume() {
    stalled = false;
    held.forEach(write -> world.after(Duration.ofMillis(1), write));
    held.clear();
  }

  @Override
  public void submit(LogWrite write) {
    VirtualTimeScheduler.NodeRun writer = life;
    Runnable synced =
        () -> {
          if (!writer.isOver()) {
            persist(write);
            if (power.countLogWrite()) {
              write.durable().run();
            }
          }
        };
    if (stalled) {
      held.add(synced);
    } else {
      world.after(Duration.ofMillis(1), synced);
    }
  }

  private void persist(LogWrite write) {
    if (write.destroy()) {
      lostStates.remove(write.groupId());
      lostEntries.remove(write.groupId());
      states.remove(write.groupId());
      entries.remove(write.groupId());
      return;
    }
    states.put(write.groupId(), write.state());
    TreeMap<Long, Entry> log = entries.computeIfAbsent(write.groupId(), none -> new TreeMap<>());
    if (write.deleteTo() > write.deleteFrom()) {
      log.subMap(write.deleteFrom(), write.deleteTo()).clear();
    }
    for (Entry entry : write.entries()) {
      log.put(entry.index(), entry);
    }
  }

  /** Appends an entry that has the same term as the group's last entry. */
  void append(long groupId, byte[] data) {
    GroupLogState state = states.get(groupId);
    long index = state.lastIndex() + 1;
    long term = entries.get(groupId).get(state.lastIndex()).term();
    entries.get(groupId).put(index, Entry.normal(term, index, data));
    states.put(
        groupId,
        new GroupLogState(state.hardState(), state.truncatedIndex(), state.truncatedTerm(), index));
  }

  /** Makes the group's term, vote and log bounds unreadable. */
  void loseState(long groupId) {
    lostStates.add(groupId);
  }

  /** Makes one log entry of the group unreadable. */
  void loseEntry(long groupId, long index) {
    lostEntries.put(groupId, index);
  }

  @Override
  public Optional<GroupLogState> load(long groupId) {
    if (lostStates.contains(groupId)) {
      throw CorruptDataException.ofGroup(groupId, "injected corruption of the log state");
    }
    return Optional.ofNullable(states.get(groupId));
  }

  @Override
  public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    long lost = lostEntries.getOrDefault(groupId, Long.MAX_VALUE);
    if (low <= lost && lost < high) {
      throw CorruptDataException.ofGroup(groupId, "injected corruption of entry " + lost);
    }
    List<Entry> found = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : entries.getOrDefault(groupId, new TreeMap<>()).subMap(low, high).values()) {
      bytes += entry.sizeBytes();
      if (bytes > bytesMax && !found.isEmpty()) {
        break;
      }
      found.add(entry);
    }
    return found;
  }

  @Override
  public List<Long> groups() {
    return new ArrayList<>(states.keySet());
  }

  int entriesOf(long groupId) {
    return entries.getOrDefault(groupId, new TreeMap<>()).size();
  }
}
