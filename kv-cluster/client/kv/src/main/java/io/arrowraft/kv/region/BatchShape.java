package io.arrowraft.kv.region;

import io.arrowraft.keys.Bytes;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Describes how to group items into batches.
 *
 * @param key returns the key that determines an item's region
 * @param bytes returns the size of an item
 * @param bytesMax maximum size of a batch; a batch with a single item may exceed it
 * @param itemsMax maximum number of items in a batch
 */
public record BatchShape<T>(
    KeySpace space, Function<T, Bytes> key, ToIntFunction<T> bytes, int bytesMax, int itemsMax) {}
