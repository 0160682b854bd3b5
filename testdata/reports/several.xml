<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="settle" tests="4" failures="2" errors="1" skipped="0" time="5.700">
  <testsuite name="web" tests="1" failures="0" errors="0" skipped="0" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="0"></property>
    </properties>
    <testcase classname="web" name="manifest" time="0.000" file="site.yaml"></testcase>
  </testsuite>
  <testsuite name="web (2)" tests="2" failures="2" errors="0" skipped="0" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="validate"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="65"></property>
    </properties>
    <testcase classname="web (2)" name="site.yaml:7:9: comand: exec#x" time="0.000" file="site.yaml" line="7">
      <failure type="manifest" message="unknown property"><![CDATA[site.yaml:7:9: exec#x: comand: unknown property; did you mean "command"?]]></failure>
    </testcase>
    <testcase classname="web (2)" name="site.yaml:9:3" time="0.000" file="site.yaml" line="9">
      <failure type="manifest" message="a loop:\nsite.yaml:9: exec#a requires exec#b\nsite.yaml:12: exec#b requires exec#a"><![CDATA[site.yaml:9:3: a loop:
site.yaml:9: exec#a requires exec#b
site.yaml:12: exec#b requires exec#a]]></failure>
    </testcase>
  </testsuite>
  <testsuite name="web (3)" tests="1" failures="0" errors="1" skipped="0" time="1.900" timestamp="2026-01-02T03:04:05Z" hostname="db1">
    <properties>
      <property name="mode" value="apply"></property>
      <property name="manifest" value="site.yaml"></property>
      <property name="run" value="20260102T030405Z-bbbbbb"></property>
      <property name="version" value="0.1.0"></property>
      <property name="exit_code" value="75"></property>
    </properties>
    <testcase classname="web (3)" name="manifest" time="0.000" file="site.yaml">
      <error type="exit 75" message="web is applied by pid 4711 since 2026-01-02T03:04:00Z: exec#migrate runs"><![CDATA[web is applied by pid 4711 since 2026-01-02T03:04:00Z: exec#migrate runs]]></error>
    </testcase>
  </testsuite>
</testsuites>
