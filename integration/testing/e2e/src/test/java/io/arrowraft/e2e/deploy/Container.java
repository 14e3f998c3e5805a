package io.arrowraft.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.ProgramResult;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A server in an {@link ImageRoot}, as a Compose service or a pod describes it. */
final class Container implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final ImageRoot image;
  private final String host;
  private final Map<String, String> environment;
  private final Map<String, Path> mounts;
  private final List<String> arguments;
  private RunningProgram server;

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
    server =
        program(Stream.concat(image.entryPoint().stream(), arguments.stream()).toList()).start();
    return this;
  }

  /** Runs another command with the container's environment and volumes. */
  ProgramResult exec(List<String> command) {
    return program(command).run();
  }

  private Program program(List<String> command) {
    return image.program(host, environment, mounts, command);
  }

  /** Waits until a probe succeeds. The server must not exit meanwhile. */
  void await(List<String> probe) {
    // A probe starts several processes, so frequent probes would slow down the server.
    Waiting.await(probe + " to succeed in " + host, TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .failFast(
            () -> {
              assertThat(server.isAlive()).as("%s runs: %s", host, server.output()).isTrue();
            })
        .untilAsserted(
            () -> {
              ProgramResult result = exec(probe);
              assertThat(result.exitCode()).as("%s%s", result.output(), server.output()).isZero();
            });
  }

  /** Sends SIGTERM to process 1, which must exit with 0. Returns its output. */
  String stop() {
    server.handle().children().forEach(ProcessHandle::destroy);
    return server.awaitExit().success();
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
  }
}
