@param String message
<p class="notice bad">@template.prose(message)</p>
