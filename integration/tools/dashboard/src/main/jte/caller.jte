@param String caller
@param String certificate
@param String url
!{int session = caller.endsWith(")") ? caller.lastIndexOf(" (") : -1;}
@if(caller.isEmpty())<span class="muted">unnamed client</span>@else<a href="${url}">${session < 0 ? caller : caller.substring(0, session)}</a>@endif
@if(session >= 0)<small>${caller.substring(session + 2, caller.length() - 1)}</small>@endif
@if(!certificate.isEmpty())<small>certificate ${certificate}</small>@endif
