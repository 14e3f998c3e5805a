package io.arrowraft.pd.replication;

import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Resolves member addresses from three sources: the members' own Raft messages, the replicated
 * state, and this process's initial cluster setting. If the sources disagree, the addresses are
 * tried in rotation, because any of them may be the most recent. Using a wrong address is safe,
 * because a member rejects messages addressed to a different member. Written on the event loop and
 * read from any thread.
 */
final class MemberAddresses implements RaftAddressResolver {
  private final Map<Long, String> configured = new TreeMap<>();
  private final Map<Long, String> recorded = new TreeMap<>();
  private final Map<Long, String> advertised = new TreeMap<>();
  private final AtomicLong attempts = new AtomicLong();
  private volatile Map<Long, List<String>> known = Map.of();

  MemberAddresses(List<InitialMember> initial) {
    initial.forEach(member -> configured.put(member.id(), member.address()));
    refresh();
  }

  /** Updates the addresses from the member records in the replicated state. */
  void publish(Collection<MemberRecord> members) {
    recorded.clear();
    for (MemberRecord member : members) {
      recorded.put(member.getId(), member.getAddress());
    }
    // Drop the advertised addresses of senders without a member record. If such a sender is the
    // leader, its next message restores the address.
    advertised.keySet().retainAll(recorded.keySet());
    refresh();
  }

  /** Records the address that a member advertised in a message. */
  void recordAdvertised(long member, String address) {
    if (!address.equals(advertised.put(member, address))) {
      refresh();
    }
  }

  private void refresh() {
    Map<Long, Set<String>> all = new TreeMap<>();
    for (Map<Long, String> source : List.of(advertised, recorded, configured)) {
      source.forEach(
          (member, address) -> {
            if (!address.isEmpty()) {
              all.computeIfAbsent(member, id -> new LinkedHashSet<>()).add(address);
            }
          });
    }
    Map<Long, List<String>> next = new TreeMap<>();
    all.forEach((member, addresses) -> next.put(member, List.copyOf(addresses)));
    known = next;
  }

  @Override
  public CompletionStage<String> addressOf(long member) {
    List<String> addresses = known.getOrDefault(member, List.of());
    if (addresses.isEmpty()) {
      return CompletableFuture.failedFuture(
          new RpcException(
              RpcStatus.NOT_FOUND,
              "No address is known for member " + Long.toUnsignedString(member)));
    }
    return CompletableFuture.completedFuture(
        addresses.size() == 1
            ? addresses.get(0)
            : addresses.get((int) (attempts.getAndIncrement() % addresses.size())));
  }
}
