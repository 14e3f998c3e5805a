package io.arrowraft.pd.replication;

import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.WorkerPool;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Establishes a member's identity and initial state at startup, by loading its directory,
 * bootstrapping the initial cluster, or joining a running one. Confined to the event loop.
 */
final class MemberStartup {

  /**
   * A member that is ready to participate in the group.
   *
   * @param mark log position and membership of its state; empty for a new member without state
   */
  record Opened(
      StoredMember stored, MemberIdentity identity, Optional<StateRecordStore.Mark> mark) {}

  private final ReplicatedState.Ports ports;
  private final GroupConfig config;
  private final PdState state;
  private final StateRecordStore records;
  private final StateWriter writer;
  private final ReplicatedStateCallbacks callbacks;
  private final CompletableFuture<Opened> opened = new CompletableFuture<>();

  MemberStartup(
      ReplicatedState.Ports ports,
      GroupConfig config,
      PdState state,
      StateRecordStore records,
      StateWriter writer,
      ReplicatedStateCallbacks callbacks) {
    this.ports = ports;
    this.config = config;
    this.state = state;
    this.records = records;
    this.writer = writer;
    this.callbacks = callbacks;
  }

  /**
   * Loads the state. The future completes on the event loop, and fails if stored data cannot be
   * read.
   */
  CompletableFuture<Opened> open(LogStore logs, long groupId) {
    EventLoop loop = ports.loop();
    WorkerPool pool = ports.pool();
    pool.execute(
        () -> {
          try {
            StoredMember stored = StoredMember.load(records, logs, groupId);
            loop.execute(() -> begin(stored));
          } catch (RuntimeException unreadable) {
            opened.completeExceptionally(unreadable);
          }
        });
    return opened;
  }

  private void begin(StoredMember stored) {
    try {
      stored.records().forEach(record -> state.load(record.key(), record.value()));
      MemberIdentity identity = stored.identity().orElseGet(MemberIdentity::getDefaultInstance);
      if (identity.getRemoved()) {
        throw new IllegalStateException(
            "This placement driver member has been removed from the cluster, or replaced by a"
                + " recovery. To add it as a new member, empty its data directory and start it with --join.");
      }
      if (stored.needsToJoin(config)) {
        join(stored, identity);
      } else if (stored.needsToBootstrap()) {
        bootstrap(stored, identity);
      } else {
        callbacks
            .requireLatest(identity.getMemberId(), stored.lastIndex())
            .whenComplete(
                (latest, failure) ->
                    Async.complete(opened, new Opened(stored, identity, stored.mark()), failure));
      }
    } catch (RuntimeException unreadable) {
      opened.completeExceptionally(unreadable);
    }
  }

  private void begin(StoredMember stored, StoredMember.InitialState first) {
    Optional<StateRecordStore.Mark> mark = Optional.of(first.mark());
    writer.run(
        () -> records.begin(first.identity(), first.records(), mark),
        () -> opened.complete(new Opened(stored, first.identity(), mark)));
  }

  /**
   * Bootstraps the cluster. This member's random bootstrap token is persisted first, because the
   * other members record the token and it must not change on a retry.
   */
  private void bootstrap(StoredMember stored, MemberIdentity identity) {
    MemberIdentity pending =
        identity.getFoundingToken() != 0
            ? identity
            : MemberIdentity.newBuilder().setFoundingToken(newToken("pd-found")).build();
    writer.run(
        () -> records.begin(pending, List.of(), Optional.empty()),
        () ->
            callbacks
                .bootstrap(pending.getFoundingToken())
                .whenComplete(
                    (founded, failure) ->
                        ports.loop().execute(() -> founded(stored, founded, failure))));
  }

  private void founded(
      StoredMember stored, ReplicatedStateCallbacks.BootstrapResult founded, Throwable failure) {
    if (failure != null) {
      opened.completeExceptionally(failure);
    } else {
      begin(stored, stored.initialState(config, state, callbacks.address(), founded));
    }
  }

  private long newToken(String purpose) {
    return ports.environment().random().generator(purpose).nextLong(1, Long.MAX_VALUE);
  }

  /**
   * Joins a running cluster. A random join token is persisted before it is sent, so that the leader
   * recognises a retry as the same request.
   */
  private void join(StoredMember stored, MemberIdentity identity) {
    MemberIdentity pending =
        identity.getJoinToken() != 0
            ? identity
            : MemberIdentity.newBuilder().setJoinToken(newToken("pd-join")).build();
    writer.run(
        () -> records.begin(pending, List.of(), Optional.empty()),
        () ->
            callbacks
                .join(pending.getJoinToken())
                .whenComplete(
                    (admission, failure) ->
                        ports.loop().execute(() -> joined(stored, admission, failure))));
  }

  private void joined(
      StoredMember stored, ReplicatedStateCallbacks.Admission admission, Throwable failure) {
    if (failure != null) {
      opened.completeExceptionally(failure);
      return;
    }
    List<StateWrite> known = admission.members().stream().map(state::putMember).toList();
    writer.run(
        () -> records.begin(admission.identity(), known, Optional.empty()),
        () -> opened.complete(new Opened(stored, admission.identity(), Optional.empty())));
  }
}
