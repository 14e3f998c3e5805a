package io.arrowraft.dashboard.page;

import io.arrowraft.rpc.http.HttpResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the scripts, style sheets and images from the class path. */
final class StaticAssets {
  private static final String WEBJARS = "/META-INF/resources/webjars/";
  private static final Map<String, String> LIBRARIES =
      Map.of(
          "htmx.js", WEBJARS + "htmx.org/2.0.8/dist/htmx.min.js",
          "uplot.js", WEBJARS + "uplot/1.6.30/dist/uPlot.iife.min.js",
          "uplot.css", WEBJARS + "uplot/1.6.30/dist/uPlot.min.css");
  private static final Map<String, String> TYPES =
      Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  /** Excludes names that could lead out of the asset directory. */
  private static final Pattern NAME = Pattern.compile("[a-z-]+\\.(js|css|svg)");

  private StaticAssets() {}

  static HttpResult get(String name) {
    Matcher valid = NAME.matcher(name);
    String resource = LIBRARIES.getOrDefault(name, "/io/arrowraft/dashboard/assets/" + name);
    try (InputStream in =
        valid.matches() ? StaticAssets.class.getResourceAsStream(resource) : null) {
      return in == null
          ? HttpResult.error(404, "Asset not found: " + name)
          : new HttpResult(
              200,
              TYPES.get(valid.group(1)) + "; charset=UTF-8",
              new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
