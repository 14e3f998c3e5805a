package io.arrowraft.raft.core;

import java.util.List;

/** The follower side of log replication: handles appends, heartbeats and snapshots. */
final class LogReceiver {
  private final NodeState state;

  LogReceiver(NodeState state) {
    this.state = state;
  }

  void onAppend(Message.AppendRequest request) {
    if (request.previousIndex() < state.log.committed()) {
      accept(request.from(), state.log.committed());
      return;
    }
    long lastNew =
        state.log.append(
            request.previousIndex(), request.previousTerm(), request.entries(), request.commit());
    if (lastNew != RaftLog.UNKNOWN) {
      accept(request.from(), lastNew);
      return;
    }
    // Compute a hint that lets the leader skip whole terms when it retries: no local entry above
    // the hint can match the leader's log.
    long hint = Math.min(request.previousIndex(), state.log.lastIndex());
    hint = state.log.lastIndexNotAfter(hint, request.previousTerm());
    long hintTerm = Math.max(0, state.log.term(hint));
    state.messagesAfterPersist.add(
        new Message.AppendResponse(
            state.self(),
            request.from(),
            state.term,
            request.previousIndex(),
            true,
            hint,
            hintTerm));
  }

  void onHeartbeat(Message.HeartbeatRequest request) {
    state.roundSeen = Math.max(state.roundSeen, request.round());
    state.log.commitTo(request.commit());
    // An uninitialized replica has no durable state, so after a restart it would not know that it
    // must withhold its vote. It responds with round 0, which does not count toward the leader's
    // lease.
    boolean initialised = !state.tracker.membership().voters().isEmpty();
    state.messages.add(
        new Message.HeartbeatResponse(
            state.self(), request.from(), state.term, initialised ? request.round() : 0));
  }

  void onSnapshot(Message.InstallSnapshot request) {
    RaftSnapshot snapshot = request.snapshot();
    if (snapshot.index() <= state.log.committed()) {
      accept(request.from(), state.log.committed());
      return;
    }
    if (state.log.matches(snapshot.index(), snapshot.term())) {
      // The log already contains the snapshot's entries, so only the commit index must advance.
      state.log.commitTo(snapshot.index());
      accept(request.from(), state.log.committed());
      return;
    }
    // The snapshot's membership takes effect only on installation, because the state machine may
    // still be applying older changes. Until then this node cannot campaign or become leader.
    state.log.restore(snapshot);
    accept(request.from(), state.log.lastIndex());
  }

  private void accept(long leader, long index) {
    List<Message> waiting = state.messagesAfterPersist;
    int last = waiting.size() - 1;
    if (last >= 0
        && waiting.get(last) instanceof Message.AppendResponse earlier
        && !earlier.rejected()
        && earlier.to() == leader
        && earlier.term() == state.term
        && earlier.index() <= index) {
      // Acknowledgements are cumulative, so the new one supersedes the previous one.
      waiting.remove(last);
    }
    waiting.add(new Message.AppendResponse(state.self(), leader, state.term, index, false, 0, 0));
  }
}
