<?xml version="1.0" encoding="utf-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<service>
  <short>Warren</short>
  <description>Warren overlay network: WireGuard, relay, devices and joining on the default ports, and gossip and diagnostics, which listen only inside the tunnel.</description>
  <port protocol="udp" port="51820"/>
  <port protocol="tcp" port="51821"/>
  <port protocol="udp" port="51822"/>
  <port protocol="udp" port="51823"/>
  <port protocol="udp" port="821-822"/>
</service>
