package io.arrowraft.dashboard.page;

import java.util.List;

/**
 * The data of the layout that surrounds every page.
 *
 * @param url the URL with which the page refreshes itself
 * @param viewer describes the caller's certificate and role; empty without TLS
 */
public record PageFrame(
    String title,
    List<Link> navigation,
    List<String> scripts,
    String url,
    String viewer,
    long nowMillis) {
  /** An entry of the navigation. */
  public record Link(String title, String url, boolean current) {}

  public String jsonUrl() {
    return url + (url.contains("?") ? "&" : "?") + "format=json";
  }
}
