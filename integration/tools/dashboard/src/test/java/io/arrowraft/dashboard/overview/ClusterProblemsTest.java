package io.arrowraft.dashboard.overview;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.activity.ClusterActivity.Session;
import io.arrowraft.catalog.activity.ClusterActivity.Wait;
import io.arrowraft.dashboard.FakePlacement;
import io.arrowraft.proto.pd.SqlCollectResponse.Entry;
import io.arrowraft.proto.pd.SqlServerInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterProblemsTest {
  @Test
  void reportsUnreachableSqlServersAndLongLockWaits() {
    try (FakePlacement cluster = new FakePlacement()) {
      ClusterProblems problems =
          new ClusterProblems(
              cluster.sources(() -> null).cluster().join(), System.currentTimeMillis());

      problems.checkSql(
          List.of(server("sql-1:4000", ""), server("sql-2:4000", "no response")),
          List.of(waitFor(null), waitFor(50L), waitFor(25_000L)));

      assertThat(problems.all())
          .extracting(OverviewView.Problem::text)
          .containsExactly(
              "The SQL server at sql-2:4000 does not respond.",
              "Row locks block 1 statement that began more than 10 s ago.");
    }
  }

  private static Entry server(String address, String problem) {
    return Entry.newBuilder()
        .setServer(SqlServerInfo.newBuilder().setAddress(address))
        .setProblem(problem)
        .build();
  }

  private static Wait waitFor(Long millis) {
    Session waiter = new Session(null, 1L, "ann", null, null, "running", millis, null, 2L);
    return new Wait(waiter, Session.unknown(1, null), null);
  }
}
