package io.arrowraft.server.service;

/** Thrown for an invalid request. The request had no effect, and a retry would fail again. */
class InvalidStoreRequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidStoreRequestException(String message) {
    super(message, null, false, false);
  }
}
