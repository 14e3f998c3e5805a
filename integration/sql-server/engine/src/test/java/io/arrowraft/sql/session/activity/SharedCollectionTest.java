package io.arrowraft.sql.session.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedCollectionTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<CompletableFuture<String>> started = new ArrayList<>();

  @Test
  void callersThatArriveDuringACollectionShareTheNextOne() {
    SharedCollection<String> shared = new SharedCollection<>(this::start, tasks::add);
    CompletableFuture<String> first = shared.next();
    tasks.remove().run();
    List<CompletableFuture<String>> later = Stream.generate(shared::next).limit(50).toList();
    assertThat(tasks).isEmpty();

    later.get(0).cancel(false);
    started.get(0).completeExceptionally(new IllegalStateException("first"));
    tasks.remove().run();
    started.get(1).complete("second");

    assertThat(first).isCompletedExceptionally();
    assertThat(later.subList(1, 50)).allMatch(each -> "second".equals(each.getNow(null)));
    assertThat(tasks).isEmpty();
  }

  private CompletableFuture<String> start() {
    started.add(new CompletableFuture<>());
    return started.get(started.size() - 1);
  }
}
