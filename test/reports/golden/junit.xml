<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="all" tests="7" failures="2" errors="2" time="2.250">
  <testsuite name="lock" tests="5" failures="2" errors="2" time="1.250" skipped="0">
    <testcase classname="lock" name="invalid" time="0.250">
      <error message="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" type="a verdict">why
\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`</error>
    </testcase>
    <testcase classname="lock" name="failed" time="0.250">
      <failure message="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" type="a verdict">why
\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`</failure>
    </testcase>
    <testcase classname="lock" name="vacuous" time="0.250">
      <failure message="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" type="a verdict">why
\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`</failure>
    </testcase>
    <testcase classname="lock" name="incomplete" time="0.250">
      <error message="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" type="a verdict">why
\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`</error>
    </testcase>
    <testcase classname="lock" name="passed" time="0.250"/>
  </testsuite>
  <testsuite name="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" tests="2" failures="0" errors="0" time="1.000" skipped="1">
    <testcase classname="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" name="noted" time="1.000" file="lock.ts" line="7">
      <system-out>\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`</system-out>
    </testcase>
    <testcase classname="\u{1b}[2J&lt;a href=&quot;x&quot;&gt;&amp;|`" name="nightly" time="0.000">
      <skipped message="too large"/>
    </testcase>
  </testsuite>
</testsuites>
