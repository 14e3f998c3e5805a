package io.arrowraft.backup.storage;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Writes one object: with a single request if it is small, and otherwise as a multipart upload.
 * Holds one part in memory. Closing the stream has no effect; the object appears in {@link
 * #complete}.
 */
final class S3Upload extends OutputStream {
  /** The smallest part that S3 allows. With 10,000 parts, it limits an object to 48 GiB. */
  static final int PART_BYTES = 5 << 20;

  private final S3Storage storage;
  private final String name;
  private final String key;
  private final List<CompletedPart> parts = new ArrayList<>();
  private byte[] buffer = new byte[8 << 10];
  private int length;

  /** Null until the first part is uploaded. */
  private String uploadId;

  S3Upload(S3Storage storage, String name) {
    this.storage = storage;
    this.name = name;
    this.key = storage.key(name);
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    int done = 0;
    while (done < count) {
      if (length == PART_BYTES) {
        uploadPart();
      } else if (length == buffer.length) {
        buffer = Arrays.copyOf(buffer, Math.min(PART_BYTES, 4 * length));
      }
      int step = Math.min(count - done, buffer.length - length);
      System.arraycopy(bytes, offset + done, buffer, length, step);
      length += step;
      done += step;
    }
  }

  private void uploadPart() throws IOException {
    if (uploadId == null) {
      uploadId =
          storage.call(
              "write",
              name,
              s3 ->
                  s3.createMultipartUpload(create -> create.bucket(storage.bucket()).key(key))
                      .uploadId());
    }
    int number = parts.size() + 1;
    String tag =
        storage.call(
            "write",
            name,
            s3 ->
                s3.uploadPart(
                        part ->
                            part.bucket(storage.bucket())
                                .key(key)
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(md5(buffer, length)),
                        body())
                    .eTag());
    parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
    length = 0;
  }

  void complete() throws IOException {
    if (uploadId == null) {
      storage.call(
          "write",
          name,
          s3 ->
              s3.putObject(
                  put -> put.bucket(storage.bucket()).key(key).contentMD5(md5(buffer, length)),
                  body()));
      return;
    }
    uploadPart();
    storage.call(
        "write",
        name,
        s3 ->
            s3.completeMultipartUpload(
                complete ->
                    complete
                        .bucket(storage.bucket())
                        .key(key)
                        .uploadId(uploadId)
                        .multipartUpload(upload -> upload.parts(parts))));
  }

  /** Discards the uploaded parts, and adds a failure to do so to {@code cause}. */
  void abort(Exception cause) {
    if (uploadId != null) {
      try {
        storage.abort(name, uploadId);
      } catch (IOException failed) {
        cause.addSuppressed(failed);
      }
    }
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(
        () -> new ByteArrayInputStream(buffer, 0, length), length, "application/octet-stream");
  }

  static String md5(byte[] bytes, int length) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(bytes, 0, length);
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("The JDK does not provide MD5", impossible);
    }
  }
}
