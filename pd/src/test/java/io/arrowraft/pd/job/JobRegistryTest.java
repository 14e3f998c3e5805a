package io.arrowraft.pd.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.pd.JobReport;
import io.arrowraft.runtime.threads.SystemTime;
import org.junit.jupiter.api.Test;

class JobRegistryTest {
  private final JobRegistry jobs = new JobRegistry(SystemTime.INSTANCE);

  private static JobReport job(long id, JobReport.State state) {
    return JobReport.newBuilder().setId(id).setState(state).build();
  }

  @Test
  void neitherALateReportNorAnotherOwnerChangesAFinishedJob() {
    jobs.record(job(1, JobReport.State.FINISHED), "a");
    jobs.record(job(1, JobReport.State.RUNNING), "a");
    jobs.record(job(1, JobReport.State.FAILED), "b");

    assertThat(jobs.all())
        .extracting(entry -> entry.report().getState())
        .containsExactly(JobReport.State.FINISHED, JobReport.State.FAILED);
  }

  @Test
  void oneOwnerCannotEvictTheJobsOfAnother() {
    jobs.record(job(1, JobReport.State.FAILED), "backup");
    for (long id = 2; id < 1000; id++) {
      jobs.record(job(id, JobReport.State.FINISHED), "flood");
    }

    assertThat(jobs.all()).hasSize(256).extracting(JobRegistry.Entry::owner).contains("backup");
  }

  @Test
  void evictsTheJobsThatReportedLongestAgo() {
    for (long id = 2; id < 1000; id++) {
      jobs.record(job(1, JobReport.State.RUNNING), "");
      jobs.record(job(id, JobReport.State.FINISHED), "");
    }

    assertThat(jobs.all())
        .hasSize(256)
        .extracting(entry -> entry.report().getId())
        .contains(1L, 999L)
        .doesNotContain(2L);
  }
}
