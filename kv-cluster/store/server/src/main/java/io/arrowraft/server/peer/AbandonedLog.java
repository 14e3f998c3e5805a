package io.arrowraft.server.peer;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.runtime.Invariant;
import java.util.List;
import java.util.Optional;

/**
 * Placeholder log for a corrupt replica, whose Raft group is closed before it receives any message.
 * The real log may have lost votes or acknowledged entries, so it is never read, and the only
 * permitted write destroys it.
 */
record AbandonedLog(LogStore logs) implements LogStore {
  @Override
  public void submit(LogWrite write) {
    Invariant.check(write.destroy(), "write to an abandoned log", "group", write.groupId());
    logs.submit(write);
  }

  @Override
  public Optional<GroupLogState> load(long groupId) {
    return Optional.empty();
  }

  @Override
  public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    return List.of();
  }

  @Override
  public List<Long> groups() {
    return List.of();
  }
}
