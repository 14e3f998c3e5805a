package io.arrowraft.server.ingest;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.store.Family;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.RewriteRecorder;
import io.arrowraft.server.replica.PeerChanges;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Ingests staged files into a region after enough replicas have confirmed that they have them. */
final class Ingestion {
  private final RegionStore regions;
  private final StagedFiles staged;
  private final ReplicaFiles replicas;

  /** Combined responses of a region's voters on whether they have the staged files. */
  private record VoterResponses(int confirmed, Optional<String> lacking) {}

  Ingestion(RegionStore regions, StagedFiles staged, ReplicaFiles replicas) {
    this.regions = regions;
    this.staged = staged;
    this.replicas = replicas;
  }

  /**
   * Verifies the files on the region's voters and proposes their ingestion.
   *
   * @param metas file descriptions that the stores returned for a stream; at least one
   * @return a stage that fails with {@link RegionErrorException} or with any error from {@link
   *     RegionStore#ingest}
   */
  CompletionStage<Void> ingest(
      RegionContext request, List<SSTMeta> metas, RewriteRecorder recorder) {
    Optional<RegionView> view = regions.region(request.regionId());
    boolean current =
        view.isPresent()
            && view.get().isLeader()
            && view.get().region().getRegionEpoch().equals(request.epoch());
    if (!current) {
      // Skip the other replicas: the local region rejects the request with the appropriate error.
      return regions.ingest(request, List.of());
    }
    List<StagedFile> files = find(metas);
    return queryVoters(view.get(), files)
        .thenCompose(
            responses -> {
              require(view.get(), responses);
              return versionRange(files)
                  .map(
                      range ->
                          recorder.around(
                              request.regionId(), range, () -> regions.ingest(request, files)))
                  .orElseGet(() -> regions.ingest(request, files));
            });
  }

  /** Returns the smallest range that contains all imported versions, or empty for raw pairs. */
  private static Optional<KeyRange> versionRange(List<StagedFile> files) {
    NavigableSet<Bytes> keys = new TreeSet<>();
    for (StagedFile file : files) {
      if (file.getFamily() != Family.RAW) {
        keys.add(Bytes.wrap(file.getFirstKey().toByteArray()));
        keys.add(Bytes.wrap(file.getLastKey().toByteArray()));
      }
    }
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of(new KeyRange(keys.first(), keys.last().next()));
  }

  private List<StagedFile> find(List<SSTMeta> metas) {
    List<StagedFile> files = new ArrayList<>(metas.size());
    for (SSTMeta meta : metas) {
      FileNames.check(meta);
      String name = FileNames.name(meta);
      StagedFile file =
          staged
              .find(name)
              .orElseThrow(
                  () ->
                      RegionErrors.other(
                          "File "
                              + name
                              + " is not staged on this store: it was already ingested, has expired"
                              + " or was never uploaded. Upload it again."));
      if (meta.getCrc32() != 0 && meta.getCrc32() != file.getChecksum()) {
        throw RegionErrors.other(
            "File "
                + name
                + " has checksum "
                + Integer.toHexString(file.getChecksum())
                + " on this store, but the request expects "
                + Integer.toHexString(meta.getCrc32())
                + ". Upload it again.");
      }
      files.add(file);
    }
    // Ingest values before the write records that make them visible.
    files.sort(Comparator.comparing(file -> file.getFamily() == Family.DEFAULT ? 0 : 1));
    return files;
  }

  private CompletionStage<VoterResponses> queryVoters(RegionView view, List<StagedFile> files) {
    List<String> here = staged.hold(files);
    CompletionStage<VoterResponses> responses =
        CompletableFuture.completedFuture(
            new VoterResponses(here.isEmpty() ? 1 : 0, lacking(view.peer(), here)));
    for (Peer peer : view.region().getPeersList()) {
      if (peer.getId() == view.peer().getId() || !PeerChanges.isVoter(peer)) {
        continue;
      }
      CompletionStage<VoterResponses> one =
          replicas
              .hold(peer.getStoreId(), files)
              .handle(
                  (missing, failure) ->
                      failure != null
                          ? new VoterResponses(0, Optional.empty())
                          : new VoterResponses(missing.isEmpty() ? 1 : 0, lacking(peer, missing)));
      responses =
          responses.thenCombine(
              one,
              (left, right) ->
                  new VoterResponses(
                      left.confirmed() + right.confirmed(), left.lacking().or(right::lacking)));
    }
    return responses;
  }

  private static Optional<String> lacking(Peer peer, List<String> missing) {
    return missing.stream()
        .findFirst()
        .map(name -> "Store " + peer.getStoreId() + " is missing file " + name);
  }

  private static void require(RegionView view, VoterResponses responses) {
    long voters = view.region().getPeersList().stream().filter(PeerChanges::isVoter).count();
    if (responses.lacking().isPresent()) {
      throw RegionErrors.other(
          responses.lacking().get()
              + ". Upload it again to every store that has a replica of region "
              + view.region().getId()
              + ".");
    }
    if (responses.confirmed() <= voters / 2) {
      throw RegionErrors.serverIsBusy(
          BusyCause.DEPENDENCY_UNAVAILABLE,
          "only "
              + responses.confirmed()
              + " of "
              + voters
              + " replicas of region "
              + view.region().getId()
              + " confirmed that they have the files");
    }
  }
}
