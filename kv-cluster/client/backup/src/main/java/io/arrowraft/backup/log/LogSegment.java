package io.arrowraft.backup.log;

import io.arrowraft.backup.format.PartId;
import java.util.List;

/**
 * Describes the log files with the versions that were committed in {@code (from, to]}. An interval
 * without changes has no segment.
 *
 * @param previous the end timestamp of the previous segment of the span, or 0 for the first
 * @param wholeCatalog whether the catalog files start with the whole catalog as of {@code from}
 * @param wholeParts the parts for which the data files start with all keys as of {@code from}, so
 *     that earlier segments and backups are not needed for them
 */
public record LogSegment(
    long from,
    long to,
    long previous,
    boolean wholeCatalog,
    List<PartId> wholeParts,
    List<String> catalogFiles,
    List<String> dataFiles) {}
