package io.arrowraft.server.ingest;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.importsst.Range;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.kvrpcpb.APIVersion;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.state.Mutations;
import io.arrowraft.storage.engine.ColumnFamily;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Converts between the file descriptions that import clients send and the metadata records that
 * stores keep for staged files.
 */
final class FileNames {
  private static final int UUID_BYTES = 16;
  private static final List<ColumnFamily> FAMILIES =
      List.of(ColumnFamily.DEFAULT, ColumnFamily.WRITE, ColumnFamily.RAW);

  private FileNames() {}

  /**
   * Validates the metadata that starts a stream.
   *
   * @throws RpcException with status INVALID_ARGUMENT if the metadata is invalid
   */
  static void check(SSTMeta meta) {
    if (meta.getUuid().size() != UUID_BYTES) {
      throw invalid("The file's uuid must have 16 bytes, but has " + meta.getUuid().size() + ".");
    }
    if (meta.getRegionId() == 0 || !meta.hasRegionEpoch()) {
      throw invalid("The file's metadata must include its region id and region epoch.");
    }
    if (meta.getApiVersion() == APIVersion.V2) {
      throw invalid("api_version V2 is not supported for imports. Use V1.");
    }
    if (!meta.getCipherIv().isEmpty()) {
      throw invalid("Encrypted files are not supported.");
    }
  }

  /**
   * Returns the fields that uniquely identify a staged file: its name, column family, region and
   * epoch.
   */
  static StagedFile identity(SSTMeta meta, ColumnFamily family) {
    return StagedFile.newBuilder()
        .setName(name(meta, family))
        .setFamily(Mutations.familyOf(family))
        .setRegionId(meta.getRegionId())
        .setEpoch(meta.getRegionEpoch())
        .build();
  }

  /** Returns the names of all files that a stream can create. */
  static List<String> names(SSTMeta meta) {
    return FAMILIES.stream().map(family -> name(meta, family)).toList();
  }

  /**
   * Returns the name of the file that {@code meta} describes, for the column family that it
   * specifies.
   */
  static String name(SSTMeta meta) {
    for (ColumnFamily family : FAMILIES) {
      if (wireName(family).equals(meta.getCfName())) {
        return name(meta, family);
      }
    }
    // Raw data has no separate column family in the wire protocol.
    throw invalid(
        "Files cannot be imported into column family '"
            + meta.getCfName()
            + "'. Use default, write or raw.");
  }

  private static String name(SSTMeta meta, ColumnFamily family) {
    return HexFormat.of().formatHex(meta.getUuid().toByteArray())
        + "-"
        + Long.toUnsignedString(meta.getRegionId())
        + "-"
        + meta.getRegionEpoch().getConfVer()
        + "-"
        + meta.getRegionEpoch().getVersion()
        + "-"
        + wireName(family);
  }

  private static String wireName(ColumnFamily family) {
    return family.familyName().toLowerCase(Locale.ROOT);
  }

  /** Returns the description of a staged file that is sent to the client. */
  static SSTMeta meta(SSTMeta requested, StagedFile file) {
    return requested.toBuilder()
        .setRange(Range.newBuilder().setStart(file.getFirstKey()).setEnd(file.getLastKey()).build())
        .setEndKeyExclusive(false)
        .setCrc32(file.getChecksum())
        .setLength(file.getBytes())
        .setCfName(wireName(Mutations.familyOf(file.getFamily())))
        .setTotalKvs(file.getPairs())
        .setTotalBytes(file.getBytes())
        .build();
  }

  static RpcException invalid(String problem) {
    return new RpcException(RpcStatus.INVALID_ARGUMENT, problem);
  }

  static byte[] bytes(ByteString key) {
    return key.toByteArray();
  }
}
