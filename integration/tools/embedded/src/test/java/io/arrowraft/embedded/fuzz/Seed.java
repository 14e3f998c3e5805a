package io.arrowraft.embedded.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A valid request from {@code rpc-seeds.txt} or {@code http-seeds.txt}, from which the fuzzer
 * derives mutated requests.
 *
 * @param call an RPC method such as {@code pdpb.PD/Tso}, or a route such as {@code GET /status}
 * @param messages the request messages, with unexpanded variables; if there are none, one empty
 *     message is sent
 */
record Seed(String call, Map<String, String> options, List<String> messages) {
  static List<Seed> all() {
    List<Seed> seeds = new ArrayList<>();
    for (String file : List.of("rpc-seeds.txt", "http-seeds.txt")) {
      String text = read(file).replaceAll("(?m)^#.*\n", "").replace("\n    ", " ").strip();
      for (String block : text.split("\n+(?=\\S)", -1)) {
        seeds.add(parse(block.lines().map(String::strip).toList()));
      }
    }
    return seeds;
  }

  private static Seed parse(List<String> lines) {
    Map<String, String> options = new TreeMap<>();
    String[] header = lines.get(0).split(" expect=", 2);
    if (header.length == 2) {
      options.put("expect", header[1]);
    }
    int firstOption = header[0].indexOf(" at=");
    for (String option : header[0].substring(firstOption + 1).split(" ", -1)) {
      String[] parts = option.split("=", 2);
      options.put(parts[0], parts.length == 2 ? parts[1] : "");
    }
    return new Seed(header[0].substring(0, firstOption), options, lines.subList(1, lines.size()));
  }

  private static String read(String file) {
    try (InputStream in = Seed.class.getResourceAsStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  boolean isHttp() {
    return call.contains(" ");
  }

  /** Returns the name by which another seed's {@code after=} option refers to this seed. */
  String name() {
    return options.getOrDefault("as", isHttp() ? call : call.substring(call.indexOf('/') + 1));
  }
}
