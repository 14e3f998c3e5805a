package io.arrowraft.raft.log;

import io.arrowraft.raft.core.Entry;
import java.util.List;
import java.util.Objects;

/**
 * One group's part of a log batch. Deletions are applied before entries are written.
 *
 * @param state replaces the stored state; ignored if {@code destroy} is set
 * @param entries the entries to write, in ascending index order; they overwrite existing entries
 * @param deleteFrom the first index to delete
 * @param deleteTo the exclusive end of the range to delete; nothing is deleted unless it is greater
 *     than {@code deleteFrom}
 * @param destroy whether to delete all of the group's data instead
 * @param sync whether the write must be synced before {@code durable} runs
 * @param durable runs, on any thread, when this write and all earlier writes of the group have
 *     reached the requested durability
 */
public record LogWrite(
    long groupId,
    GroupLogState state,
    List<Entry> entries,
    long deleteFrom,
    long deleteTo,
    boolean destroy,
    boolean sync,
    Runnable durable) {
  public LogWrite {
    Objects.requireNonNull(state, "state");
    Objects.requireNonNull(durable, "durable");
    entries = List.copyOf(entries);
  }

  public static LogWrite destroy(long groupId, Runnable durable) {
    return new LogWrite(groupId, GroupLogState.EMPTY, List.of(), 0, 0, true, true, durable);
  }
}
