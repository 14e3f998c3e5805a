package io.arrowraft.rpc.http;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * A fully buffered HTTP response.
 *
 * @param status the status code, such as 200
 * @param contentType the media type, such as {@code application/json}
 * @param body the body, sent as UTF-8
 */
public record HttpResult(int status, String contentType, String body) {
  private static final String JSON = "application/json; charset=UTF-8";
  private static final String TEXT = "text/plain; charset=UTF-8";

  /** The content type of the Prometheus text format. */
  private static final String METRICS = "text/plain; version=0.0.4; charset=utf-8";

  public HttpResult {
    Objects.requireNonNull(contentType, "contentType");
    Objects.requireNonNull(body, "body");
    if (status < 100 || status > 599) {
      throw new IllegalArgumentException("Invalid HTTP status code: " + status);
    }
  }

  /** Creates a 200 response with a JSON body. */
  public static HttpResult json(String json) {
    return new HttpResult(200, JSON, json);
  }

  /** Creates a 200 response with metrics in the Prometheus text format. */
  public static HttpResult metrics(String exposition) {
    return new HttpResult(200, METRICS, exposition);
  }

  /** Creates a response with an HTML body. */
  public static HttpResult html(int status, String html) {
    return new HttpResult(status, "text/html; charset=UTF-8", html);
  }

  /** Creates a 200 response with a plain text body. */
  public static HttpResult text(String text) {
    return new HttpResult(200, TEXT, text);
  }

  /** Creates an error response with a plain text message. */
  public static HttpResult error(int status, String message) {
    return new HttpResult(status, TEXT, message + "\n");
  }

  /** Returns the body encoded as UTF-8. */
  public byte[] bytes() {
    return body.getBytes(StandardCharsets.UTF_8);
  }
}
