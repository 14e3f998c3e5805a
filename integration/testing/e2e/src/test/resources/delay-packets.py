"""Delays IP packets between network namespaces, like netem, which many kernels lack.

Usage: delay-packets.py MILLISECONDS DEVICE=ADDRESS...

Creates each TUN device and prints "ready". A packet that is routed to any of them is then delivered,
after the delay, from the device of its destination address. Exits when standard input is closed.
"""

import collections
import fcntl
import os
import select
import socket
import struct
import sys
import time

TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001
DESTINATION = slice(16, 20)

delay = int(sys.argv[1]) / 1000
devices = {}
for argument in sys.argv[2:]:
    name, address = argument.split("=")
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN_WITHOUT_HEADER))
    devices[socket.inet_aton(address)] = device
print("ready", flush=True)

in_flight = collections.deque()
while True:
    timeout = max(0, in_flight[0][0] - time.monotonic()) if in_flight else None
    for source in select.select([sys.stdin, *devices.values()], [], [], timeout)[0]:
        if source is sys.stdin:
            sys.exit()
        packet = os.read(source, 65536)
        if packet[DESTINATION] in devices:
            in_flight.append((time.monotonic() + delay, packet))
    while in_flight and in_flight[0][0] <= time.monotonic():
        packet = in_flight.popleft()[1]
        os.write(devices[packet[DESTINATION]], packet)
