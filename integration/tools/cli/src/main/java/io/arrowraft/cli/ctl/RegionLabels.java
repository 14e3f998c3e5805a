package io.arrowraft.cli.ctl;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Describes regions by their tables and by the column values at their boundaries. */
record RegionLabels(KeyLabels labels) {
  /** Regions are inspected when the cluster is unhealthy, so the catalog must not delay them. */
  private static final Duration CATALOG_TIMEOUT = Duration.ofSeconds(3);

  /** Reads the catalog. If it is unavailable, warns and describes tables by their ids. */
  static RegionLabels read(CtlRequests pd) {
    String problem;
    try (AsyncClient client = AsyncClient.connect(pd.client())) {
      return new RegionLabels(
          KeyLabels.read(client).get(CATALOG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
    } catch (TimeoutException slow) {
      problem = "no response within " + CATALOG_TIMEOUT.toSeconds() + " s";
    } catch (ExecutionException | ArrowraftException failed) {
      problem = Async.cause(failed).getMessage();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      problem = "interrupted";
    }
    pd.warn("The catalog is unavailable (%s), so table names are missing.".formatted(problem));
    return new RegionLabels(KeyLabels.NONE);
  }

  /** Returns the tables or the index in a region, which is given in PD's JSON format. */
  String contents(JsonNode region) {
    return labels.of(range(region), false).text();
  }

  String start(JsonNode region) {
    return boundary(region, range(region).start(), "start_key");
  }

  String end(JsonNode region) {
    return boundary(region, range(region).end(), "end_key");
  }

  private String boundary(JsonNode region, Bytes key, String field) {
    KeyLabel label = labels.of(KeyRange.point(key), true);
    if (label.table() == null) {
      return region.path(field).asText();
    }
    if (label.key() == null) {
      return label.text();
    }
    return label.text().equals(contents(region)) ? label.key() : label.text() + " " + label.key();
  }

  private static KeyRange range(JsonNode region) {
    return KeyLabels.plainRange(
        ByteString.fromHex(region.path("start_key").asText()),
        ByteString.fromHex(region.path("end_key").asText()));
  }
}
