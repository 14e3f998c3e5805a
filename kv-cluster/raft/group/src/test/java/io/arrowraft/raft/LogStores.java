package io.arrowraft.raft;

import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.EventLoop;

/** Exposes the in-memory log store to tests in other packages. */
public final class LogStores {
  private LogStores() {}

  public static LogStore inMemory(EventLoop writer) {
    return new FakeLogStore(writer);
  }
}
