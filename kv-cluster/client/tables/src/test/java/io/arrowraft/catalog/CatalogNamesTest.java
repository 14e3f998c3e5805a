package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogNamesTest {
  static final ViewDefinition VIEW =
      new ViewDefinition(
          "SELECT '" + "ü".repeat(70_000) + "' AS a",
          "{}",
          List.of("a"),
          Optional.of("BINDING"),
          Optional.empty(),
          List.of("shop"),
          Map.of("ansi", "true"),
          Map.of("comment", ""));

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final AsyncClient client = TestClients.of(cluster);
  private final Tables one = client.tables();
  private final Tables other = TestClients.of(cluster).tables();

  private static CompletableFuture<Boolean> table(
      Tables tables, String name, NameMatching matching) {
    return tables.createTableIfAbsent(
        TableDefinition.named(name).column("a", DataType.STRING).build(), matching);
  }

  private static CompletableFuture<Boolean> view(
      Tables tables, String name, NameMatching matching) {
    return tables.views().create(TableName.parse(name), VIEW, matching).thenApply(done -> true);
  }

  private long successes(CompletableFuture<Boolean> first, CompletableFuture<Boolean> second) {
    return Stream.of(first, second)
        .filter(each -> world.await(each.exceptionally(failure -> false)))
        .count();
  }

  @ParameterizedTest
  @CsvSource({"EXACT, 2", "IGNORE_CASE, 1"})
  void concurrentNamesThatDifferInCaseConflictOnlyIfCaseIsIgnored(
      NameMatching matching, long expected) {
    assertThat(
            successes(
                one.namespaces().create("shop", Map.of(), matching),
                other.namespaces().create("SHOP", Map.of(), matching)))
        .isEqualTo(expected);
    assertThat(successes(view(one, "a.x", matching), view(other, "A.y", matching)))
        .isEqualTo(expected);
    world.await(one.namespaces().create("b"));
    assertThat(successes(table(one, "b.t", matching), table(other, "b.T", matching)))
        .isEqualTo(expected);
    assertThat(successes(table(one, "b.u", matching), view(other, "b.U", matching)))
        .isEqualTo(expected);
    world.await(table(one, "b.old", matching));
    assertThat(
            successes(
                one.alter()
                    .renameTable("b.old", "b.v", matching)
                    .thenCompose(SchemaJob::done)
                    .thenApply(done -> true),
                view(other, "b.V", matching)))
        .isEqualTo(expected);
  }

  @Test
  void onlyOneOfAConcurrentTableAndViewGetsTheName() {
    assertThat(
            successes(
                table(one, "a.t", NameMatching.EXACT), view(other, "a.t", NameMatching.EXACT)))
        .isEqualTo(1);
  }

  @Test
  void renamedViewKeepsItsDefinitionAndItsHistory() {
    TableName before = new TableName("a", "v");
    TableName after = new TableName("a", "V");
    world.await(view(one, "a.v", NameMatching.IGNORE_CASE));
    SnapshotReader then = world.await(client.snapshot());
    assertThat(world.await(one.views().rename(before, after, NameMatching.IGNORE_CASE))).isTrue();
    SnapshotReader now = world.await(client.snapshot());
    assertThat(world.await(one.views().find(now, after))).contains(VIEW);
    assertThat(world.await(one.views().find(now, before))).isEmpty();
    assertThat(world.await(one.views().find(then, before))).contains(VIEW);
  }
}
