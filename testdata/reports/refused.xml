<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="1" failures="0" errors="1" skipped="0" time="1.900">
  <testsuite name="web" tests="1" failures="0" errors="1" skipped="0" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="75"></property>
    </properties>
    <testcase classname="web" name="manifest" time="0.000" file="site.yaml">
      <error type="exit 75" message="web is applied by pid 4711 since 2026-01-02T03:04:00Z: exec#migrate runs"><![CDATA[web is applied by pid 4711 since 2026-01-02T03:04:00Z: exec#migrate runs]]></error>
    </testcase>
  </testsuite>
</testsuites>
