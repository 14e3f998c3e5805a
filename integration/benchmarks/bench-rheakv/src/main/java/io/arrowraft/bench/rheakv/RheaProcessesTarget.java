package io.arrowraft.bench.rheakv;

import io.arrowraft.bench.targets.KeyValueTarget;
import io.arrowraft.bench.targets.TargetFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Three RheaKV stores in separate processes, with the heap and garbage collector of the stores that
 * {@code arrowraft up} starts, and RheaKV's client in this process.
 */
public final class RheaProcessesTarget implements TargetFactory {
  private static final String READY = "ready";

  /**
   * Runs one store until standard input is closed.
   *
   * @param args the data directory, the port, the addresses of all stores and the number of regions
   */
  public static void main(String[] args) throws IOException {
    RheaTarget.startStore(
        Path.of(args[0]), Integer.parseInt(args[1]), args[2], Integer.parseInt(args[3]));
    System.out.println(READY);
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  @Override
  public KeyValueTarget open(Path directory, int regions) {
    List<Integer> ports = RheaTarget.freePorts();
    String servers = RheaTarget.serverList(ports);
    List<Process> stores = new ArrayList<>();
    try {
      for (int port : ports) {
        stores.add(start(directory, port, servers, regions));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    for (Process store : stores) {
      if (store.inputReader(StandardCharsets.UTF_8).lines().noneMatch(READY::equals)) {
        throw new IllegalStateException("A RheaKV store exited before it was ready");
      }
    }
    return RheaTarget.connect(
        servers,
        regions,
        stores.stream().map(Process::toHandle).toList(),
        () -> stores.forEach(store -> store.destroyForcibly().onExit().join()));
  }

  private static Process start(Path directory, int port, String servers, int regions)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("--add-opens="))
        .forEach(command::add);
    command.addAll(
        List.of(
            "-Xms128m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            RheaProcessesTarget.class.getName(),
            directory.toString(),
            Integer.toString(port),
            servers,
            Integer.toString(regions)));
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }
}
