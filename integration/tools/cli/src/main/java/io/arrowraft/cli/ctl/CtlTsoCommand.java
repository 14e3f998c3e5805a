package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.arrowraft.keys.Timestamps;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Decodes a timestamp into its physical and logical parts. Does not contact the cluster. */
@Command(
    name = "tso",
    mixinStandardHelpOptions = true,
    description =
        "Decode a timestamp into its physical time and logical counter. Does not connect to a"
            + " cluster.")
final class CtlTsoCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "TIMESTAMP",
      description = "Timestamp to decode, such as 449310981341184001.")
  private long timestamp;

  @Option(names = "--json", description = "Print JSON instead of a table.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if (timestamp < 0) {
      throw new ParameterException(spec.commandLine(), "The timestamp must not be negative.");
    }
    long physical = Timestamps.physicalMillis(timestamp);
    long logical = Timestamps.logical(timestamp);
    String time = Instant.ofEpochMilli(physical).toString();
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          JsonNodeFactory.instance
              .objectNode()
              .put("time", time)
              .put("physical", physical)
              .put("logical", logical)
              .toPrettyString());
    } else {
      new TextTable("TIME", "PHYSICAL", "LOGICAL").row(time, physical, logical).print(out);
    }
    out.flush();
    return 0;
  }
}
