@import io.arrowraft.dashboard.activity.QueryCancellation
@param QueryCancellation result
<p class="notice ${result.succeeded() ? "good" : "warn"}">${result.message()}</p>
