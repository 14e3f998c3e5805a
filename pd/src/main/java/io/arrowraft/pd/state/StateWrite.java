package io.arrowraft.pd.state;

import com.google.protobuf.ByteString;

/**
 * A put or deletion of one stored record.
 *
 * @param value a version byte followed by the message, or null to delete the record
 */
public record StateWrite(ByteString key, ByteString value) {}
