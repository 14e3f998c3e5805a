package io.arrowraft.embedded.fuzz;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.embedded.fuzz.RequestMutation.Cost;
import io.arrowraft.runtime.rpc.RpcClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Sends seeds (valid requests) and mutated copies of them to a cluster, one at a time, and collects
 * the server faults that they cause.
 */
final class Fuzzer {
  /**
   * How long a valid request may keep failing, for example during an election on a busy machine.
   */
  static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

  static final Duration RETRY_PAUSE = Duration.ofMillis(20);

  /**
   * Parameters that determine how many mutations a fuzzing run applies.
   *
   * @param sample sampling interval for expensive mutations; 1 applies all
   * @param extremeSample sampling interval for extreme mutations; 0 applies none
   * @param pairs number of random combinations of two mutations for each RPC seed
   */
  record Scope(long seed, int sample, int extremeSample, int pairs) {}

  private final List<Seed> seeds = Seed.all();
  private final FuzzedCluster cluster;
  private final AsyncClient client;
  private final RpcProtocol rpc;
  private final HttpProtocol http = new HttpProtocol();
  private final List<String> faults = new ArrayList<>();
  private long number;
  private int sent;
  private int accepted;

  /**
   * @param firstNumber base for keys and ids, not used by an earlier fuzzer on the same data
   */
  Fuzzer(FuzzedCluster cluster, AsyncClient client, RpcClient transport, long firstNumber) {
    this.cluster = cluster;
    this.client = client;
    this.rpc = new RpcProtocol(address -> cluster.identityAt(address).attachTo(transport));
    this.number = firstNumber;
  }

  /** Retries the valid request until it succeeds, and reports a fault on timeout. */
  void checkValid(Seed seed) {
    String expected = seed.options().get("expect");
    try {
      retrying(seed.call())
          .until(
              () -> send(protocol(seed), seed, variables(), null).error(),
              error -> expected == null ? error.isEmpty() : error.contains(expected));
    } catch (ConditionTimeoutException timeout) {
      report(seed.call() + " fails although it is valid: " + timeout.getMessage());
    }
  }

  /** Returns the retry policy for valid requests. */
  static ConditionFactory retrying(String description) {
    return await(description, RETRY_TIMEOUT).pollInterval(RETRY_PAUSE);
  }

  void mutate(Seed seed, Scope scope) {
    mutate(protocol(seed), seed, scope);
  }

  private <T> void mutate(Protocol<T> protocol, Seed seed, Scope scope) {
    SplittableRandom random = new SplittableRandom(scope.seed() * 31 + seeds.indexOf(seed));
    List<RequestMutation<T>> all = protocol.mutations(prepare(protocol, seed, variables()));
    for (RequestMutation<T> mutation : all) {
      int interval =
          switch (mutation.cost()) {
            case LOW -> 1;
            case HIGH -> scope.sample();
            case EXTREME -> scope.extremeSample();
          };
      if (interval == 1 || (interval > 1 && random.nextInt(interval) == 0)) {
        apply(protocol, seed, mutation.toString(), mutation.function());
      }
    }
    List<RequestMutation<T>> cheap = all.stream().filter(each -> each.cost() == Cost.LOW).toList();
    for (int i = 0; i < scope.pairs() && !seed.isHttp() && !cheap.isEmpty(); i++) {
      RequestMutation<T> first = cheap.get(random.nextInt(cheap.size()));
      RequestMutation<T> second = cheap.get(random.nextInt(cheap.size()));
      apply(
          protocol,
          seed,
          first + " and " + second,
          request -> second.function().apply(first.function().apply(request)));
    }
  }

  private <T> void apply(
      Protocol<T> protocol, Seed seed, String change, UnaryOperator<T> function) {
    FuzzResult outcome = send(protocol, seed, variables(), function);
    sent++;
    accepted += outcome.error().isEmpty() ? 1 : 0;
    String request = seed.call() + " with " + change;
    if (!outcome.fault().isEmpty()) {
      report(request + ": " + outcome.fault());
    }
    cluster.takeFaults().forEach(each -> report("During or before " + request + ": " + each));
  }

  /**
   * Builds the seed's request, applies a mutation and sends the result.
   *
   * @param mutation null to send the valid request unchanged
   */
  private <T> FuzzResult send(
      Protocol<T> protocol, Seed seed, Variables variables, UnaryOperator<T> mutation) {
    T valid = prepare(protocol, seed, variables);
    String address = variables.address(seed.options().get("at"));
    return protocol.send(
        seed, address, mutation == null ? valid : mutation.apply(valid), mutation != null);
  }

  private <T> T prepare(Protocol<T> protocol, Seed seed, Variables variables) {
    if (seed.options().containsKey("after")) {
      Seed before = seed(seed.options().get("after"));
      send(protocol(before), before, variables, null);
    }
    return protocol.parse(seed, seed.messages().stream().map(variables::expand).toList());
  }

  private void report(String fault) {
    System.out.println("FAULT " + fault);
    faults.add(fault);
  }

  private Protocol<?> protocol(Seed seed) {
    return seed.isHttp() ? http : rpc;
  }

  Variables variables() {
    return new Variables(this, cluster, client, number++);
  }

  Seed seed(String name) {
    return seeds.stream().filter(seed -> seed.name().equals(name)).findFirst().orElseThrow();
  }

  String get(String address, String uri) {
    HttpResponse<String> response =
        retrying(uri)
            .until(
                () -> http.exchange("GET", address, uri, ""),
                received -> received.statusCode() != 503);
    assertThat(response.statusCode()).as("%s: %s", uri, response.body()).isEqualTo(200);
    return response.body();
  }

  RpcProtocol rpc() {
    return rpc;
  }

  HttpProtocol http() {
    return http;
  }

  List<String> faults() {
    return faults;
  }

  /** Returns the number of mutated requests sent. */
  int sent() {
    return sent;
  }

  /** Returns the number of mutated requests that passed validation and succeeded. */
  int accepted() {
    return accepted;
  }
}
