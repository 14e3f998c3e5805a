package io.arrowraft.server.region;

import io.arrowraft.proto.metapb.Region;

/**
 * A hash of a region's data. Replicas with the same range and applied index have the same hash.
 *
 * @param appliedIndex applied index of the hashed data
 * @param hash 64-bit hash of all column families, keys and values, in order
 * @param keys number of keys hashed
 */
public record RegionHash(Region region, long appliedIndex, long hash, long keys) {}
