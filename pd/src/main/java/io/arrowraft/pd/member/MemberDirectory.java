package io.arrowraft.pd.member;

import io.arrowraft.pd.replication.GroupView;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.service.Members;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.core.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Lists the members by combining the replicated state with the Raft configuration. Confined to the
 * event loop.
 */
public final class MemberDirectory implements Members {
  private final String name;
  private final String zone;
  private final Supplier<String> address;
  private final String scheme;
  private final MemberLog log;
  private final LeaderState leader;

  /**
   * Creates the directory.
   *
   * @param address supplies this member's address, which is known once it is listening
   */
  public MemberDirectory(
      PdConfig config, Supplier<String> address, MemberLog log, LeaderState leader) {
    this.name = config.name();
    this.zone = config.zone();
    this.address = address;
    this.scheme = config.security().scheme();
    this.log = log;
    this.leader = leader;
  }

  @Override
  public Member self() {
    long id = log.memberId();
    return find(id).orElseGet(() -> new Member(name, id, address.get(), zone, 0, false, scheme));
  }

  @Override
  public List<Member> all() {
    Optional<Membership> membership = log.view().map(view -> view.status().membership());
    List<Member> members = new ArrayList<>();
    for (MemberRecord record : leader.state().members()) {
      boolean voter = membership.map(m -> m.isVoter(record.getId())).orElse(false);
      members.add(described(record, voter));
    }
    if (members.stream().noneMatch(member -> member.id() == log.memberId())) {
      members.add(new Member(name, log.memberId(), address.get(), zone, 0, false, scheme));
    }
    return members;
  }

  @Override
  public Optional<Member> leader() {
    return log.view()
        .filter(view -> !view.leads() || leader.serving())
        .map(GroupView::leader)
        .flatMap(this::find);
  }

  @Override
  public long clusterId() {
    return log.clusterId();
  }

  Optional<Member> find(long id) {
    return all().stream().filter(member -> member.id() == id && id != 0).findFirst();
  }

  private Member described(MemberRecord record, boolean voter) {
    // The recorded address and zone of this member may be stale.
    boolean self = record.getId() == log.memberId();
    return new Member(
        record.getName(),
        record.getId(),
        self ? address.get() : record.getAddress(),
        self ? zone : record.getZone(),
        record.getPriority(),
        voter,
        scheme);
  }
}
