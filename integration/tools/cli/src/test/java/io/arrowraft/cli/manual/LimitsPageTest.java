package io.arrowraft.cli.manual;

import com.google.protobuf.ProtocolMessageEnum;
import io.arrowraft.config.Configuration;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.proto.limits.BytesLimit;
import io.arrowraft.proto.limits.ItemsLimit;
import io.arrowraft.proto.limits.NumberKind;
import io.arrowraft.rpc.limits.Limit;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the tables of request limits and quotas from their declarations. */
class LimitsPageTest {
  private static final String PAGE = "reference/limits.md";

  @Test
  void listsEveryRequestLimit() throws IOException {
    List<List<String>> rows =
        Stream.<ProtocolMessageEnum[]>of(
                BytesLimit.values(), ItemsLimit.values(), NumberKind.values())
            .flatMap(Stream::of)
            .filter(kind -> !kind.toString().equals("UNRECOGNIZED"))
            .map(Limit::of)
            .filter(Limit::hasMax)
            .map(
                limit ->
                    List.of(
                        "`" + limit.kind() + "`",
                        maximum(limit),
                        limit.definition().getDescription()))
            .toList();

    Manual.assertGenerated(
        PAGE, "limits", Manual.table(List.of("Limit", "Maximum", "Applies to"), rows));
  }

  @Test
  void listsEveryQuota() throws IOException {
    Configuration defaults = PdSettings.fixed();
    List<List<String>> rows =
        PdSettings.CATALOG.settings().stream()
            .filter(setting -> setting.section().equals("quota"))
            .map(
                setting ->
                    List.of(
                        "`" + setting.key() + "`", defaults.text(setting), setting.description()))
            .toList();

    Manual.assertGenerated(
        PAGE, "quotas", Manual.table(List.of("Setting", "Default", "Description"), rows));
  }

  private static String maximum(Limit limit) {
    int max = limit.max();
    if (!(limit.kind() instanceof BytesLimit)) {
      return String.format(Locale.ROOT, "%,d", max);
    }
    return max % (1 << 20) == 0
        ? (max >> 20) + " MiB"
        : max % 1024 == 0 ? (max >> 10) + " KiB" : max + " bytes";
  }
}
