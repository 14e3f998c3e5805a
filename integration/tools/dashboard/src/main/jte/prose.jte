@param String text
<%-- Shows the parts between backticks as code. --%>
!{String[] parts = text.split("`", -1);}
@for(int i = 0; i < parts.length; i++)@if(i % 2 == 1)<code>${parts[i]}</code>@else${parts[i]}@endif@endfor
