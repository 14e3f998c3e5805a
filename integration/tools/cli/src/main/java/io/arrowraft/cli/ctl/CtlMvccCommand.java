package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.kvrpcpb.MvccInfo;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows the MVCC state of a key: its lock and all its versions. */
@Command(
    name = "mvcc",
    mixinStandardHelpOptions = true,
    description = {
      "Show the lock and all MVCC versions of a key. Select the key by name, or by a transaction"
          + " that wrote it.",
      "Values are shown as UTF-8 if they are printable, and in hexadecimal otherwise."
    })
final class CtlMvccCommand implements Callable<Integer> {
  private static final int REGIONS_PER_PAGE = 256;

  @Parameters(
      arity = "0..1",
      paramLabel = "KEY",
      description = "Key to look up, as an application passes it to the client.")
  private String key;

  @Option(names = "--hex", description = "Interpret KEY as hexadecimal.")
  private boolean hex;

  @Option(
      names = "--start-ts",
      paramLabel = "TIMESTAMP",
      description =
          "Instead of KEY, show the first key found that was locked or written by the transaction"
              + " with this start timestamp.")
  private Long startTs;

  @Option(
      names = "--region",
      paramLabel = "ID",
      description = "With --start-ts, search only this region instead of all regions.")
  private Long region;

  @Mixin private CtlRequests pd;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    if ((key == null) == (startTs == null)) {
      throw new ParameterException(spec.commandLine(), "Specify either KEY or --start-ts.");
    }
    if (key != null && region != null) {
      throw new ParameterException(spec.commandLine(), "--region requires --start-ts.");
    }
    try (MvccInspector history = new MvccInspector(pd)) {
      JsonNode found = key == null ? byStart(history) : byKey(history);
      return pd.print(found, MvccTable::of);
    }
  }

  private JsonNode byKey(MvccInspector history) {
    byte[] plain = plain();
    String regionKey =
        HexFormat.of().formatHex(KeySpace.TRANSACTIONAL.regionKey(Bytes.wrap(plain)).toByteArray());
    MvccInspector.Found found =
        history.of(
            ByteString.copyFrom(plain), () -> pd.get("/region/key/" + regionKey + "?format=hex"));
    if (found.info().equals(MvccInfo.getDefaultInstance())) {
      throw new IllegalStateException(
          "Region %d has no lock or version of the key %s.".formatted(found.region(), key));
    }
    return json(found);
  }

  private byte[] plain() {
    try {
      byte[] bytes = hex ? HexFormat.of().parseHex(key) : key.getBytes(StandardCharsets.UTF_8);
      if (bytes.length > 0) {
        return bytes;
      }
      throw new ParameterException(spec.commandLine(), "The key must not be empty.");
    } catch (IllegalArgumentException notHex) {
      throw new ParameterException(
          spec.commandLine(), "--hex was given, but '" + key + "' is not hexadecimal.", notHex);
    }
  }

  private JsonNode byStart(MvccInspector history) {
    if (region != null) {
      return history
          .ofTransaction(startTs, () -> pd.get("/region/id/" + region))
          .map(CtlMvccCommand::json)
          .orElseThrow(
              () ->
                  new IllegalStateException(
                      "Region %d has no lock or write of transaction %d."
                          .formatted(region, startTs)));
    }
    int searched = 0;
    String from = "";
    while (true) {
      JsonNode page = pd.get("/regions/key?key=" + from + "&format=hex&limit=" + REGIONS_PER_PAGE);
      for (JsonNode each : page.path("regions")) {
        searched++;
        long id = each.path("id").asLong();
        Optional<MvccInspector.Found> found =
            history.ofTransaction(startTs, () -> pd.get("/region/id/" + id));
        if (found.isPresent()) {
          return json(found.get());
        }
        from = each.path("end_key").asText();
      }
      if (from.isEmpty() || page.path("regions").isEmpty()) {
        throw new IllegalStateException(
            "None of the %d regions has a lock or write of transaction %d."
                .formatted(searched, startTs));
      }
    }
  }

  /**
   * Converts the result to the JSON format of TiDB's HTTP API, with values in Base64 and the key in
   * hexadecimal.
   */
  private static JsonNode json(MvccInspector.Found found) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("key", HexFormat.of().withUpperCase().formatHex(found.key().toByteArray()));
    json.put("region_id", found.region());
    ObjectNode info = json.putObject("value").putObject("info");
    MvccInfo history = found.info();
    if (history.hasLock()) {
      var lock = history.getLock();
      ObjectNode node = info.putObject("lock");
      node.put("type", lock.getType().name())
          .put("start_ts", lock.getStartTs())
          .put("primary", lock.getPrimary().toByteArray())
          .put("ttl", lock.getTtl());
      if (lock.getForUpdateTs() != 0) {
        node.put("for_update_ts", lock.getForUpdateTs());
      }
      if (lock.getUseAsyncCommit()) {
        node.put("use_async_commit", true);
        var secondaries = node.putArray("secondaries");
        lock.getSecondariesList().forEach(each -> secondaries.add(each.toByteArray()));
      }
      bytes(node, "short_value", lock.getShortValue());
    }
    for (var write : history.getWritesList()) {
      ObjectNode node =
          info.withArray("writes")
              .addObject()
              .put("type", write.getType().name())
              .put("start_ts", write.getStartTs())
              .put("commit_ts", write.getCommitTs());
      if (write.getHasOverlappedRollback()) {
        node.put("has_overlapped_rollback", true);
      }
      if (write.getHasGcFence()) {
        node.put("has_gc_fence", true).put("gc_fence", write.getGcFence());
      }
      bytes(node, "short_value", write.getShortValue());
    }
    for (var value : history.getValuesList()) {
      info.withArray("values")
          .addObject()
          .put("start_ts", value.getStartTs())
          .put("value", value.getValue().toByteArray());
    }
    return json;
  }

  private static void bytes(ObjectNode node, String field, ByteString value) {
    if (!value.isEmpty()) {
      node.put(field, value.toByteArray());
    }
  }
}
