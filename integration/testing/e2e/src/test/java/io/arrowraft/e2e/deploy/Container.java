package io.arrowraft.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.ConditionPoller;
import io.arrowraft.e2e.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A server in an {@link ImageRoot}, as a Compose service or a pod describes it. */
final class Container implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final ImageRoot image;
  private final String host;
  private final Map<String, String> environment;
  private final Map<String, Path> mounts;
  private final List<String> arguments;
  private Program server;

  Container(
      ImageRoot image,
      String host,
      Map<String, String> environment,
      Map<String, Path> mounts,
      List<String> arguments) {
    this.image = image;
    this.host = host;
    this.environment = environment;
    this.mounts = mounts;
    this.arguments = arguments;
  }

  Container start() {
    server = exec(Stream.concat(image.entryPoint().stream(), arguments.stream()).toList());
    return this;
  }

  /** Starts another command with the container's environment and volumes. */
  Program exec(List<String> command) {
    return image.start(host, environment, mounts, command);
  }

  /** Waits until a probe succeeds. The server must not exit meanwhile. */
  void await(List<String> probe) {
    ConditionPoller.awaitCondition(
        probe + " to succeed in " + host,
        TIMEOUT,
        () -> {
          assertThat(server.process().isAlive()).as("%s runs: %s", host, server.output()).isTrue();
          Program run = exec(probe);
          if (run.exitCode() == 0) {
            return Optional.empty();
          }
          // A probe starts several processes, which would slow down the server.
          Program.run(Path.of("."), "sleep", 2);
          return Optional.of(run.output() + server.output());
        });
  }

  /** Sends SIGTERM to process 1, which must exit with 0. Returns its output. */
  String stop() {
    server.process().children().forEach(ProcessHandle::destroy);
    return server.success();
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}
