package io.arrowraft.rpc.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.TimeSource;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A connection named {@code b2} is the second one of the client {@code b}. */
class ConnectionBudgetTest implements TimeSource {
  private static final long MIB = 1 << 20;

  private final ConnectionBudget budget = new ConnectionBudget(8, 12 * MIB, this);
  private final List<String> closed = new ArrayList<>();
  private long seconds;

  @Test
  void oneAddressMayUseEverythingUntilAnotherNeedsItsShare() throws Exception {
    List<ConnectionAccount> greedy = new ArrayList<>();
    for (int i = 1; i <= 8; i++) {
      greedy.add(used("a" + i));
    }
    assertThat(closed).isEmpty();

    used("b1");
    greedy.get(1).onRequest();
    used("b2");
    used("a9");

    assertThat(closed).containsExactly("a1", "a3", "a4");
  }

  @Test
  void silentSocketsDisplaceEachOtherAndNotTheBusiestClient() throws Exception {
    for (int i = 1; i <= 5; i++) {
      used("a" + i);
    }
    for (int i = 1; i <= 6; i++) {
      open("b" + i);
    }

    assertThat(closed).containsExactly("b1", "b2", "b3");
  }

  @Test
  void clientWithTheMostBytesLosesAConnectionEvenIfAnotherExceedsTheLimit() throws Exception {
    used("a1").add(3 * MIB);
    used("a2").add(4 * MIB);

    used("b1").add(6 * MIB);

    assertThat(closed).containsExactly("a2");
    assertThat(budget.bytes()).isEqualTo(9 * MIB);
  }

  @Test
  void peersAreProtectedOnlyUpToHalfOfTheBudget() throws Exception {
    ConnectionAccount peer = used("p1");
    peer.grantReserve();
    peer.add(6 * MIB);
    used("a1").add(4 * MIB);
    used("b1").add(3 * MIB);
    assertThat(closed).containsExactly("a1");

    peer.add(4 * MIB);
    assertThat(closed).containsExactly("a1", "p1");

    peer.add(-10 * MIB);
    assertThat(budget.bytes()).isEqualTo(3 * MIB);
  }

  @Test
  void closesAReaderThatStallsButNotOneThatAlwaysHasABacklog() throws Exception {
    ConnectionAccount busy = used("a1");
    ConnectionAccount dribbling = used("a2");
    busy.add(5 * MIB);
    dribbling.add(5 * MIB);

    for (seconds = 1; seconds <= 12; seconds++) {
      assertThat(closed).isEmpty();
      dribbling.add(-MIB / 10);
      busy.add(-MIB);
      busy.add(MIB);
    }

    assertThat(closed).containsExactly("a2");
  }

  private ConnectionAccount open(String name) throws UnknownHostException {
    InetAddress client = InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) name.charAt(0)});
    return budget.open(client, () -> closed.add(name));
  }

  private ConnectionAccount used(String name) throws UnknownHostException {
    ConnectionAccount account = open(name);
    account.onRequest();
    return account;
  }

  @Override
  public long nanos() {
    return TimeUnit.SECONDS.toNanos(seconds);
  }

  @Override
  public long wallMillis() {
    return 0;
  }
}
