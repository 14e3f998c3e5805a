package io.arrowraft.cli;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.process.LogFormat;
import io.arrowraft.cli.sql.ShellTraining;
import io.arrowraft.cli.store.StoreTraining;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The training run for the JVM's class archive. Briefly runs a whole cluster in this process, so
 * that the JVM records the classes that the cluster's processes load. From JDK 25 on, the JVM also
 * records which methods are hot. The launcher runs this command at most once for each build. With
 * the archive, a store starts in a fraction of the CPU time.
 */
@Command(name = "train", hidden = true)
final class TrainingCommand implements Callable<Integer> {
  /**
   * Number of stores in the training cluster: the minimum needed to exercise communication between
   * replicas.
   */
  private static final int STORES = 2;

  private static final int PAIRS = 20;

  @Option(
      names = "--rounds",
      description =
          "Number of training rounds: 20 suffice for class loading, several hundred for JIT"
              + " profiles.")
  private int rounds = 20;

  @Override
  public Integer call() throws Exception {
    Path directory = Files.createTempDirectory("arrowraft-train-");
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(STORES));
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      for (int round = 0; round < rounds; round++) {
        useRaw(client, round);
        useTransactions(client, round);
      }
      String pd = "--pd=" + cluster.pdAddress();
      ArrowraftCommand.run("ctl", "store", pd);
      ArrowraftCommand.run("ctl", "region", pd);
      ArrowraftCommand.run("store", "run", "--config-check", pd);
      ArrowraftCommand.run("pd", "--config-check");
      LogFormat.text.apply(directory.resolve("store"));
      StoreTraining.run(directory.resolve("store"), cluster.pdAddress());
    } finally {
      QuickstartCommand.deleteTree(directory);
    }
    ShellTraining.run();
    return 0;
  }

  private static void useRaw(AsyncClient client, int round) {
    Bytes key = Bytes.ofUtf8("raw-" + round % PAIRS);
    client.await(client.raw().put(key, key));
    client.await(client.raw().get(key));
    client.await(client.raw().batchPut(Map.of(key, key, key.next(), key)));
  }

  private static void useTransactions(AsyncClient client, int round) {
    client.transact(
        transaction -> {
          for (int i = 0; i < 2; i++) {
            Bytes key = Bytes.ofUtf8("account-" + (round + i) % PAIRS);
            client.await(transaction.get(key));
            transaction.put(key, Bytes.ofUtf8(Integer.toString(round)));
          }
          return null;
        });
  }
}
