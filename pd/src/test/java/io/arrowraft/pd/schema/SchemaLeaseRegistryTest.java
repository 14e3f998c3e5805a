package io.arrowraft.pd.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SchemaLeaseRegistryTest {
  private final SchemaLeaseRegistry registry = new SchemaLeaseRegistry(3);

  @Test
  void reportsOnlyLeasesOfOtherClientsOnSameTable() {
    assertThat(registry.acquire(1, holder(7), 10)).isTrue();
    assertThat(registry.acquire(2, holder(8), 11)).isTrue();

    assertThat(revoke(1, 7, 20)).isZero();
    assertThat(revoke(1, 8, 20)).isEqualTo(10);
  }

  @Test
  void deniesLeaseOnSchemaThatWasReadBeforeRevocation() {
    revoke(1, 7, 20);

    assertThat(registry.acquire(1, holder(8), 19)).isFalse();
    assertThat(registry.acquire(1, holder(8), 20)).isTrue();
  }

  @Test
  void releaseCoversOnlyEarlierLeasesOfTheSameCertificate() {
    registry.acquire(1, holder(7), 10);
    registry.acquire(1, holder(7), 30);

    registry.release(1, new SchemaLeaseRegistry.Holder("mallory", 7), 20);
    assertThat(revoke(1, 8, 20)).isEqualTo(20);
    registry.release(1, holder(7), 20);
    assertThat(revoke(1, 8, 20)).isZero();
    assertThat(revoke(1, 8, 40)).isEqualTo(30);
  }

  private static SchemaLeaseRegistry.Holder holder(long id) {
    return new SchemaLeaseRegistry.Holder("app", id);
  }

  private long revoke(long table, long caller, long before) {
    registry.revoke(table, before);
    return registry.latestStart(table, holder(caller), before);
  }

  private record Event(long table, long holder, long timestamp) {}

  @Test
  void everyLeaseIsReportedOrDeniedDespiteEvictionsAndElections() {
    Random random = new Random(1);
    List<Event> leases = new ArrayList<>();
    List<Event> revocations = new ArrayList<>();
    for (long now = 100; now < 3000; now++) {
      Event event = new Event(random.nextInt(5), 1 + random.nextInt(3), now - random.nextInt(12));
      if (random.nextInt(100) == 0) {
        registry.reset(now);
      } else if (random.nextInt(3) == 0) {
        long reported = revoke(event.table(), event.holder(), event.timestamp());
        revocations.add(event);
        assertThat(leases)
            .noneMatch(
                lease ->
                    lease.table() == event.table()
                        && lease.holder() != event.holder()
                        && lease.timestamp() < event.timestamp()
                        && lease.timestamp() > reported);
      } else if (registry.acquire(event.table(), holder(event.holder()), event.timestamp())) {
        leases.add(event);
        assertThat(revocations)
            .noneMatch(
                revoked ->
                    revoked.table() == event.table() && revoked.timestamp() > event.timestamp());
      }
    }
    assertThat(leases).hasSizeGreaterThan(500);
  }
}
