<th class="number">Total</th><th></th>
<th class="number"><i class="swatch part-0"></i>Queue</th><th class="number"><i class="swatch part-1"></i>Locks</th>
<th class="number"><i class="swatch part-2"></i>Raft</th><th class="number"><i class="swatch part-3"></i>Storage</th>
