package io.arrowraft.simulation.workload.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.proto.pd.HttpReply;
import io.arrowraft.simulation.check.Violation;
import io.arrowraft.simulation.workload.SimulatedAdminClient;
import io.arrowraft.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Administers placement driver members: sets leader priorities, transfers leadership and replaces
 * members one at a time, either gracefully or after data loss.
 *
 * <p>The next replacement starts only after all members report the new member as a voter. Before
 * that, removing another member could leave members with an outdated membership unable to form a
 * quorum.
 */
public final class MemberWorkload implements Workload {
  /** A machine that runs a member. */
  public interface Machine {
    String name();

    /** Returns the member id of the current or most recent process, or 0 if it has none yet. */
    long memberId();

    /** Marks the member for removal. From now on the group may reject its process. */
    void dismiss();

    /**
     * Wipes the disks and restarts the member with its original configuration. Does nothing and
     * returns false if the member joined an existing group, because it would simply join again.
     */
    boolean loseDisks();

    /** Wipes the disks and starts a new member that joins the group. */
    void replace();

    /** Marks the new member as a voter, which the group must no longer reject. */
    void keep();
  }

  /**
   * Minimum group size for replacing a member. A smaller group cannot tolerate the loss of a
   * member.
   */
  private static final int MEMBERS_MIN = 3;

  private static final int PRIORITY_MAX = 3;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final ObjectMapper JSON = new ObjectMapper();

  private enum Stage {
    /** The removal of the member is being requested. */
    REMOVE,
    /**
     * The member has been removed from the group. Its process may still be running and may detect
     * the removal on its own.
     */
    REMOVED,
    /** A new member on the same machine is joining and catching up. */
    JOIN
  }

  /** State of one member replacement. */
  private static final class Replacement {
    private final Machine machine;
    private final long formerId;
    private final boolean lost;

    /** True if the process was restarted on empty disks with its original configuration. */
    private final boolean wiped;

    private Stage stage = Stage.REMOVE;
    private String rejection = "";

    /** Members that report the new member as a voter. */
    private final Set<Integer> witnesses = new TreeSet<>();

    private Replacement(Machine machine, long formerId, boolean lost, boolean wiped) {
      this.machine = machine;
      this.formerId = formerId;
      this.lost = lost;
      this.wiped = wiped;
    }
  }

  private final SimulatedAdminClient admin;
  private final List<Machine> machines;
  private final Map<Long, String> namesOfIds = new TreeMap<>();
  private final List<Violation> violations = new ArrayList<>();
  private Optional<Replacement> replacement = Optional.empty();
  private int replaced;

  public MemberWorkload(SimulatedAdminClient admin, List<Machine> machines) {
    this.admin = admin;
    this.machines = List.copyOf(machines);
  }

  @Override
  public String name() {
    return "members";
  }

  @Override
  public CompletableFuture<Void> prepare(AsyncClient client) {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Sends a request without waiting, because the sending machine may crash before the response
   * arrives.
   */
  @Override
  public CompletableFuture<Void> operate(AsyncClient client, RandomGenerator random) {
    String member = machines.get(random.nextInt(machines.size())).name();
    int dice = random.nextInt(100);
    if (dice < 55) {
      replacement.ifPresentOrElse(
          under -> advance(under, random.nextInt(4) == 0), () -> begin(random));
    } else if (dice < 70) {
      fetchMembers();
    } else if (dice < 76) {
      admin.send(get("/health"));
    } else if (dice < 84) {
      admin.send(post("/leader/resign", ""));
    } else if (dice < 92) {
      admin.send(post("/leader/transfer/" + member, ""));
    } else {
      admin.send(rank(member, random.nextInt(PRIORITY_MAX)));
    }
    return CompletableFuture.completedFuture(null);
  }

  private void begin(RandomGenerator random) {
    Machine machine = machines.get(random.nextInt(machines.size()));
    if (machines.size() < MEMBERS_MIN || machine.memberId() == 0) {
      return;
    }
    int dice = random.nextInt(3);
    machine.dismiss();
    long formerId = machine.memberId();
    boolean wiped = dice == 2 && machine.loseDisks();
    Replacement begun = new Replacement(machine, formerId, dice > 0 && !wiped, wiped);
    replacement = Optional.of(begun);
    if (begun.lost) {
      machine.replace();
    }
    advance(begun, false);
  }

  private void advance(Replacement under, boolean patient) {
    if (under.wiped && under.stage != Stage.JOIN && under.machine.memberId() != 0) {
      violations.add(
          new Violation(
              "members",
              under.machine.name() + " rejoined as a member although its disks were wiped"));
    }
    switch (under.stage) {
      case REMOVE -> remove(under);
      case REMOVED -> {
        // If patient is set, leave the process running, so that it can detect its own removal.
        if (!patient) {
          under.stage = Stage.JOIN;
          under.machine.replace();
        }
      }
      case JOIN -> fetchMembers();
    }
  }

  private void remove(Replacement under) {
    String id = Long.toUnsignedString(under.formerId);
    admin
        .send(new SimulatedAdminClient.Request("DELETE", "/members/id/" + id, ""))
        .thenAccept(
            reply -> {
              boolean gone = reply.getStatus() == OK || isUnknown(reply, id);
              under.rejection = gone ? "" : reply.getBody();
              if (gone && under.stage == Stage.REMOVE) {
                under.stage = under.lost ? Stage.JOIN : Stage.REMOVED;
              }
            });
  }

  /** Returns whether the member is already gone, as happens if an earlier response was lost. */
  private static boolean isUnknown(HttpReply reply, String id) {
    return reply.getStatus() == NOT_FOUND
        && reply.getBody().contains("Member " + id + " does not exist");
  }

  /** Fetches and checks each member's own view of the membership. */
  private void fetchMembers() {
    for (int i = 0; i < machines.size(); i++) {
      int witness = i;
      admin.sendTo(i, get("/members")).thenAccept(reply -> checkMembers(witness, parse(reply)));
    }
  }

  /**
   * Checks that member ids are never reused, and completes the replacement once all members report
   * the new voter. A new member that has no id yet is listed with id 0.
   */
  private void checkMembers(int witness, JsonNode seen) {
    for (JsonNode member : seen.path("members")) {
      String name = member.path("name").asText();
      long id = Long.parseUnsignedLong(member.path("member_id").asText());
      String before = id == 0 ? null : namesOfIds.putIfAbsent(id, name);
      if (before != null && !before.equals(name)) {
        violations.add(
            new Violation(
                "members",
                "member id %d belonged to %s and was reused for %s".formatted(id, before, name)));
      }
      replacement
          .filter(under -> under.stage == Stage.JOIN && under.machine.memberId() == id)
          .filter(under -> id != 0 && member.path("voter").asBoolean())
          .filter(under -> under.witnesses.add(witness))
          .filter(under -> under.witnesses.size() == machines.size())
          .ifPresent(this::end);
    }
  }

  private void end(Replacement done) {
    if (done.machine.memberId() == done.formerId) {
      violations.add(
          new Violation(
              "members",
              done.machine.name() + " lost its data but rejoined with its old member id"));
    }
    done.machine.keep();
    replacement = Optional.empty();
    replaced++;
  }

  /** Returns the number of completed replacements. */
  public int replaced() {
    return replaced;
  }

  private static SimulatedAdminClient.Request get(String path) {
    return new SimulatedAdminClient.Request("GET", path, "");
  }

  private static SimulatedAdminClient.Request post(String path, String body) {
    return new SimulatedAdminClient.Request("POST", path, body);
  }

  private static SimulatedAdminClient.Request rank(String member, int priority) {
    return post("/members/name/" + member, "{\"leader-priority\":" + priority + "}");
  }

  private static JsonNode parse(HttpReply reply) {
    try {
      return JSON.readTree(reply.getBody());
    } catch (JsonProcessingException broken) {
      throw new IllegalStateException("response is not valid JSON: " + reply.getBody(), broken);
    }
  }

  /**
   * Completes any replacement in progress, then checks that all members are healthy and that the
   * first one is the leader.
   */
  @Override
  public CompletableFuture<Void> stabilize(AsyncClient client) {
    if (replacement.isPresent()) {
      Replacement under = replacement.get();
      advance(under, false);
      return notYet(
          under.machine.name() + " is being replaced: " + under.stage + ", " + under.rejection);
    }
    List<SimulatedAdminClient.Request> ranks = new ArrayList<>();
    for (int i = 0; i < machines.size(); i++) {
      ranks.add(rank(machines.get(i).name(), i == 0 ? PRIORITY_MAX : 0));
    }
    return admin
        .sendAll(ranks)
        .thenCompose(ranked -> admin.send(get("/leader")))
        .thenCompose(
            reply ->
                parse(reply).path("name").asText().equals(machines.get(0).name())
                    ? admin.send(get("/health"))
                    : notYet("the first member is not the leader: " + reply.getBody()))
        .thenCompose(
            reply -> {
              long healthy =
                  parse(reply).findValues("health").stream().filter(JsonNode::asBoolean).count();
              return healthy == machines.size()
                  ? CompletableFuture.completedFuture(null)
                  : notYet("not all members are healthy: " + reply.getBody());
            });
  }

  private static <T> CompletableFuture<T> notYet(String reason) {
    return CompletableFuture.failedFuture(new IllegalStateException(reason));
  }

  @Override
  public List<Violation> check() {
    List<Violation> all = new ArrayList<>(violations);
    all.addAll(admin.violations());
    return all;
  }
}
