package io.arrowraft.dashboard.page;

/** Rejects a request with an HTTP status and a message for the viewer. */
public final class PageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  public PageException(int status, String message) {
    super(message);
    this.status = status;
  }

  int status() {
    return status;
  }
}
