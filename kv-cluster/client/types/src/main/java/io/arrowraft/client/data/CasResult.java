package io.arrowraft.client.data;

import io.arrowraft.keys.Bytes;
import java.util.Optional;

/**
 * The result of a compare-and-swap.
 *
 * @param swapped whether the value was replaced
 * @param previous the value before the operation; empty if the key did not exist
 */
public record CasResult(boolean swapped, Optional<Bytes> previous) {}
