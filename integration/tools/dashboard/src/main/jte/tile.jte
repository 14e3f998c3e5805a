@param String name
@param String value
@param String detail = ""
<div class="tile"><span>${name}</span><strong>${value}</strong><small>${detail}</small></div>
