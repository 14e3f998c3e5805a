package io.arrowraft.backup.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A storage under a prefix of an S3-compatible bucket. */
final class S3Storage implements BackupStorage {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CALL_TIMEOUT = Duration.ofMinutes(5);

  /** Number of attempts for each request, with the SDK's exponential backoff. */
  private static final int ATTEMPTS = 6;

  private final StorageAddress address;
  private final String bucket;
  private final String prefix;
  private final Region region;
  private final AwsCredentialsProvider credentials;
  private final S3Client client;

  S3Storage(StorageAddress address) {
    this.address = address;
    String[] path = address.location().substring(StorageAddress.S3_SCHEME.length()).split("/", 2);
    this.bucket = path[0];
    this.prefix = path.length == 1 ? "" : path[1] + "/";
    S3Options options = address.s3();
    this.region = region(options);
    this.credentials =
        options
            .credentials()
            .map(S3Storage::provider)
            .orElseGet(() -> DefaultCredentialsProvider.builder().build());
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .connectionTimeout(CONNECT_TIMEOUT)
                    .socketTimeout(READ_TIMEOUT))
            .overrideConfiguration(
                config ->
                    config
                        .apiCallTimeout(CALL_TIMEOUT)
                        .retryStrategy(retries -> retries.maxAttempts(ATTEMPTS)))
            .region(region)
            .credentialsProvider(credentials)
            .forcePathStyle(options.pathStyle())
            // Many compatible services support neither chunked encoding nor the newer checksums.
            // Uploads carry Content-MD5 instead.
            .serviceConfiguration(config -> config.chunkedEncodingEnabled(false))
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    if (!options.endpoint().isEmpty()) {
      builder.endpointOverride(URI.create(options.endpoint()));
    }
    this.client = builder.build();
  }

  private static Region region(S3Options options) {
    if (!options.region().isEmpty()) {
      return Region.of(options.region());
    }
    try {
      // Another service's region cannot come from the EC2 metadata, which is slow to time out.
      return options.endpoint().isEmpty()
          ? new DefaultAwsRegionProviderChain().getRegion()
          : new AwsRegionProviderChain(
                  new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
              .getRegion();
    } catch (SdkClientException notConfigured) {
      return Region.US_EAST_1;
    }
  }

  private static AwsCredentialsProvider provider(S3Options.Credentials key) {
    return StaticCredentialsProvider.create(
        key.sessionToken().isEmpty()
            ? AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey())
            : AwsSessionCredentials.create(
                key.accessKeyId(), key.secretAccessKey(), key.sessionToken()));
  }

  @Override
  public void create(String name, Content content) throws IOException {
    S3Upload upload = new S3Upload(this, name);
    try {
      content.writeTo(upload);
      upload.complete();
    } catch (IOException | RuntimeException failed) {
      upload.abort(failed);
      throw failed;
    }
  }

  @Override
  public boolean createIfAbsent(String name, byte[] content) throws IOException {
    try {
      call(
          "write",
          name,
          s3 ->
              s3.putObject(
                  put ->
                      put.bucket(bucket)
                          .key(key(name))
                          .ifNoneMatch("*")
                          .contentMD5(S3Upload.md5(content, content.length)),
                  RequestBody.fromBytes(content)));
      return true;
    } catch (IOException failed) {
      if (failed.getCause() instanceof S3Exception rejected
          && (rejected.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED
              || rejected.statusCode() == HttpURLConnection.HTTP_CONFLICT)) {
        // The SDK may have retried a request that had succeeded.
        return Arrays.equals(read(name).orElseThrow(() -> failed), content);
      }
      throw failed;
    }
  }

  @Override
  public SeekableByteChannel openChannel(String name) throws IOException {
    return new S3Download(this, name);
  }

  @Override
  public List<StoredFile> list(String folder) throws IOException {
    return call(
        "list",
        folder,
        s3 ->
            s3
                .listObjectsV2Paginator(list -> list.bucket(bucket).prefix(folderKey(folder)))
                .contents()
                .stream()
                // Consoles represent folders as empty objects.
                .filter(object -> !object.key().endsWith("/"))
                .map(
                    object ->
                        new StoredFile(object.key().substring(prefix.length()), object.size()))
                .sorted(Comparator.comparing(StoredFile::name))
                .toList());
  }

  @Override
  public List<String> children(String folder) throws IOException {
    String parent = folderKey(folder);
    List<String> keys = new ArrayList<>();
    call(
        "list",
        folder,
        s3 -> {
          s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(parent).delimiter("/"))
              .forEach(
                  page -> {
                    page.contents().forEach(object -> keys.add(object.key()));
                    page.commonPrefixes().forEach(common -> keys.add(common.prefix()));
                  });
          return keys;
        });
    Set<String> names = new TreeSet<>();
    keys.forEach(key -> names.add(key.substring(parent.length()).replace("/", "")));
    names.remove("");
    return List.copyOf(names);
  }

  @Override
  public void delete(String name) throws IOException {
    call("delete", name, s3 -> s3.deleteObject(delete -> delete.bucket(bucket).key(key(name))));
  }

  @Override
  public void discardIncomplete(String folder) throws IOException {
    List<MultipartUpload> uploads =
        call(
            "list the uploads in",
            folder,
            s3 ->
                s3
                    .listMultipartUploadsPaginator(
                        list -> list.bucket(bucket).prefix(folderKey(folder)))
                    .uploads()
                    .stream()
                    .toList());
    for (MultipartUpload upload : uploads) {
      abort(upload.key().substring(prefix.length()), upload.uploadId());
    }
  }

  void abort(String name, String uploadId) throws IOException {
    call(
        "abort the upload of",
        name,
        s3 ->
            s3.abortMultipartUpload(
                abort -> abort.bucket(bucket).key(key(name)).uploadId(uploadId)));
  }

  @Override
  public StorageAddress address() {
    return addressWith(Optional.empty());
  }

  @Override
  public StorageAddress addressWithCredentials() throws IOException {
    AwsCredentials now = call("access", "", s3 -> credentials.resolveCredentials());
    return addressWith(
        Optional.of(
            new S3Options.Credentials(
                now.accessKeyId(),
                now.secretAccessKey(),
                now instanceof AwsSessionCredentials session ? session.sessionToken() : "")));
  }

  private StorageAddress addressWith(Optional<S3Options.Credentials> key) {
    S3Options options = address.s3();
    return StorageAddress.of(
        address.location(),
        new S3Options(options.endpoint(), region.id(), options.pathStyle(), key));
  }

  @Override
  public void close() {
    client.close();
  }

  String bucket() {
    return bucket;
  }

  String key(String name) {
    return prefix + StorageAddress.requireRelative(name);
  }

  private String folderKey(String folder) {
    return folder.isEmpty() ? prefix : key(folder) + "/";
  }

  /** Sends a request, and converts the SDK's exceptions. */
  <T> T call(String action, String name, Function<S3Client, T> request) throws IOException {
    try {
      return request.apply(client);
    } catch (NoSuchKeyException absent) {
      throw new NoSuchFileException(describe(name));
    } catch (SdkException | UncheckedIOException failed) {
      throw new IOException(
          "Cannot " + action + " " + describe(name) + ": " + reason(failed), failed);
    }
  }

  private static String reason(RuntimeException failure) {
    if (failure instanceof S3Exception rejected && rejected.awsErrorDetails() != null) {
      // Only the error code is reported, because some services quote credentials in their messages.
      return "the service responded with %s (HTTP %d). Check the bucket, the endpoint, the region and the credentials."
          .formatted(rejected.awsErrorDetails().errorCode(), rejected.statusCode());
    }
    String message = String.valueOf(failure.getMessage());
    return message.startsWith("Unable to load credentials")
        ? "no credentials were found. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or configure"
            + " an AWS profile or an instance role."
        : message;
  }
}
