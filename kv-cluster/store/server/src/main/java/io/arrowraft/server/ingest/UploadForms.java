package io.arrowraft.server.ingest;

import io.arrowraft.proto.importsst.RawWriteRequest;
import io.arrowraft.proto.importsst.RawWriteResponse;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.WriteRequest;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import java.util.List;
import java.util.Optional;

/** Adapters for the three kinds of streams that stage files. */
final class UploadForms {
  private UploadForms() {}

  static final class Transactional implements UploadStream.Form<WriteRequest, WriteResponse> {
    @Override
    public Optional<SSTMeta> meta(WriteRequest message) {
      return message.hasMeta() ? Optional.of(message.getMeta()) : Optional.empty();
    }

    @Override
    public void put(Upload upload, WriteRequest message) {
      upload.put(message.getBatch());
    }

    @Override
    public WriteResponse response(List<SSTMeta> metas) {
      return WriteResponse.newBuilder().addAllMetas(metas).build();
    }

    @Override
    public long bytes(WriteRequest message) {
      return message.getSerializedSize();
    }
  }

  static final class Raw implements UploadStream.Form<RawWriteRequest, RawWriteResponse> {
    @Override
    public Optional<SSTMeta> meta(RawWriteRequest message) {
      return message.hasMeta() ? Optional.of(message.getMeta()) : Optional.empty();
    }

    /**
     * Returns true for a batch that has a TTL but no timestamp, so that the store must supply the
     * TTL start time. client-java sends such batches in API V1.
     */
    @Override
    public boolean needsTime(RawWriteRequest message) {
      return message.getBatch().getTtl() != 0 && message.getBatch().getTs() == 0;
    }

    @Override
    public void put(Upload upload, RawWriteRequest message) {
      upload.put(message.getBatch());
    }

    @Override
    public RawWriteResponse response(List<SSTMeta> metas) {
      return RawWriteResponse.newBuilder().addAllMetas(metas).build();
    }

    @Override
    public long bytes(RawWriteRequest message) {
      return message.getSerializedSize();
    }
  }

  /** Finished files from the region's leader. */
  static final class Copied implements UploadStream.Form<ReceiveRequest, ReceiveResponse> {
    @Override
    public Optional<SSTMeta> meta(ReceiveRequest message) {
      return message.hasMeta() ? Optional.of(message.getMeta()) : Optional.empty();
    }

    @Override
    public void put(Upload upload, ReceiveRequest message) {
      upload.put(message);
    }

    @Override
    public ReceiveResponse response(List<SSTMeta> metas) {
      return ReceiveResponse.getDefaultInstance();
    }

    @Override
    public long bytes(ReceiveRequest message) {
      return message.getSerializedSize();
    }
  }
}
