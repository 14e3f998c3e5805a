@import io.arrowraft.dashboard.page.Formats
@import io.arrowraft.dashboard.stores.StoresView
@param java.util.List<StoresView.OperatorRow> operators
@param String ifEmpty
@if(operators.isEmpty())
  <p class="empty">${ifEmpty}</p>
@else
  <table>
    <tr><th>Region</th><th>Operator and reason</th><th>Status</th><th class="number">Duration</th></tr>
    @for(StoresView.OperatorRow operator : operators)
      <tr>
        <td>Region ${operator.regionId()}@if(operator.range() != null)<small>@template.label(operator.range())</small>@endif</td>
        <td>${operator.name()}<small>${operator.why()}</small></td>
        <td>
          @if(operator.status().equals("running"))
            <progress value="${operator.stepsDone()}" max="${operator.steps()}"></progress> step ${operator.stepsDone() + 1} of ${operator.steps()}
          @else
            <span class="badge ${operator.status().equals("success") ? "good" : "warn"}">${operator.status()}</span>
          @endif
          <small>${operator.step()}</small>
        </td>
        <td class="number">${Formats.millis(operator.elapsedMillis())}</td>
      </tr>
    @endfor
  </table>
@endif
