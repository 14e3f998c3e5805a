package io.arrowraft.server.service;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.KeyError;
import java.util.function.Function;

/**
 * Builds the error responses of one RPC method.
 *
 * @param regionError builds a response with a {@code region_error}
 * @param keyError builds a response with a key error
 * @param invalid builds the response to an invalid request
 */
record ErrorResponseFactory<R>(
    Function<Error, R> regionError, Function<KeyError, R> keyError, Function<String, R> invalid) {

  /**
   * Returns a factory for transactional methods, which report an invalid request as a transaction
   * abort.
   */
  static <R> ErrorResponseFactory<R> transactional(
      Function<Error, R> regionError, Function<KeyError, R> keyError) {
    return new ErrorResponseFactory<>(
            regionError,
            keyError,
            message -> keyError.apply(KeyError.newBuilder().setAbort(message).build()))
        .withEncodedBounds();
  }

  /** Returns a factory for raw key-value methods, which report errors as strings. */
  static <R> ErrorResponseFactory<R> raw(
      Function<Error, R> regionError, Function<String, R> error) {
    return new ErrorResponseFactory<>(
        regionError, keyError -> error.apply("key error: " + keyError), error);
  }

  /**
   * Returns a copy that converts the region boundaries in region errors to valid encoded keys, as
   * transactional clients expect.
   */
  ErrorResponseFactory<R> withEncodedBounds() {
    return new ErrorResponseFactory<>(
        error -> regionError.apply(EncodedBounds.in(error)), keyError, invalid);
  }
}
