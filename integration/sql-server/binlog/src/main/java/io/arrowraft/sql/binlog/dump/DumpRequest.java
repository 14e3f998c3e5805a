package io.arrowraft.sql.binlog.dump;

import io.arrowraft.function.encoding.GtidSet;
import java.util.Optional;

/**
 * A request for the binlog.
 *
 * @param file empty for the oldest file
 * @param executed the GTIDs that the consumer has; if present, they determine the start
 * @param follows whether to wait for new events at the end of the log
 */
public record DumpRequest(String file, long offset, Optional<GtidSet> executed, boolean follows) {}
