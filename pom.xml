<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>warren</groupId>
  <artifactId>warren</artifactId>
  <version>0.4.0</version>
  <packaging>pom</packaging>
  <name>Warren</name>
  <description>One encrypted network for containers on several machines.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>net</module>
    <module>wireguard</module>
    <module>linux</module>
    <module>tunnel</module>
    <module>cluster</module>
    <module>paths</module>
    <module>control</module>
    <module>testing/lab</module>
    <module>websocket</module>
    <module>agent</module>
    <module>cli</module>
    <module>testing/systemtest</module>
    <module>testing/bench</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <errorprone.version>2.47.0</errorprone.version>
    <nullaway.version>0.13.1</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.0</archunit.version>
    <jazzer.version>0.30.0</jazzer.version>
    <bouncycastle.version>1.83</bouncycastle.version>
    <jmh.version>1.37</jmh.version>
    <jackson.version>3.3.0</jackson.version>
    <helidon.version>4.5.0</helidon.version>
    <prometheus.version>1.4.3</prometheus.version>
    <googleJavaFormat.version>1.35.0</googleJavaFormat.version>

    <!-- What a test JVM gets beyond the defaults; a module adds to it by setting this property. -->
    <test.jvmArgs/>
    <!-- The system properties of a profile. -->
    <test.profileArgs/>
    <!-- A selection usually matches in only one module. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <!-- Test tags to leave out. The default is the quick tier; the profiles set it for the other tiers. -->
    <test.excludedGroups>long,soak,root</test.excludedGroups>
    <!-- JVMs that share a module's test classes: more where most of them wait for timers and processes. -->
    <test.forks>1</test.forks>
    <!-- Whether test output goes to target/surefire-reports. The benchmarks print theirs. -->
    <test.redirect>true</test.redirect>
    <maven.test.skip>false</maven.test.skip> <!-- its default, for where it is read below -->
    <nullaway.level>ERROR</nullaway.level>
    <!-- The launcher leaves it out: whoever only runs the product need not check its code. -->
    <errorprone.run>-Xplugin:ErrorProne -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:NullAway:${nullaway.level} -XepDisableWarningsInGeneratedCode -Xep:MissingSummary:OFF</errorprone.run>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <dependency>
        <groupId>org.java-websocket</groupId>
        <artifactId>Java-WebSocket</artifactId>
        <version>1.6.0</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>2.0.17</version>
      </dependency>
      <dependency>
        <groupId>io.nayuki</groupId>
        <artifactId>qrcodegen</artifactId>
        <version>1.8.0</version>
      </dependency>
      <dependency>
        <groupId>com.google.zxing</groupId>
        <artifactId>core</artifactId>
        <version>3.5.4</version>
      </dependency>
      <dependency>
        <groupId>io.helidon.webserver</groupId>
        <artifactId>helidon-webserver</artifactId>
        <version>${helidon.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-generator-annprocess</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- ./dev uses it to list tests, and to run them without Maven. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.4.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- Run by packaging/build-sbom. -->
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <projectType>application</projectType>
            <outputFormat>json</outputFormat>
            <includeProvidedScope>false</includeProvidedScope>
            <skipAttach>true</skipAttach>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-requires-automatic,-requires-transitive-automatic</arg>
            <arg>-Werror</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>${errorprone.run}</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Tests run and compile on the class path: they reach package-private code and libraries
                   without module names. The module arrows are the main code's, checked by javac and ArchUnit. -->
              <useModulePath>false</useModulePath>
              <compilerArgs>
                <arg>-Xlint:all,-processing</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- What it only warns of would take longer to look for than the compiler takes. -->
                <arg>-Xplugin:ErrorProne -Xep:NullAway:OFF -XepDisableAllWarnings</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <useModulePath>false</useModulePath>
          <argLine>-XX:+UseSerialGC -Xshare:auto --enable-native-access=ALL-UNNAMED ${test.jvmArgs} ${test.profileArgs}</argLine>
          <!-- Tests of tag `kernel` run in a guest, see ./dev. -->
          <excludedGroups>kernel,${test.excludedGroups}</excludedGroups>
          <forkCount>${test.forks}</forkCount>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <!-- Fuzz targets take their corpus here, which needs no instrumentation. -->
            <jazzer.hooks>false</jazzer.hooks>
          </systemPropertyVariables>
          <redirectTestOutputToFile>${test.redirect}</redirectTestOutputToFile>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- ./dev runs the tests without Maven. -->
            <id>class-path-of-tests</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
              <skip>${maven.test.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <java>
            <googleJavaFormat>
              <version>${googleJavaFormat.version}</version>
              <style>AOSP</style>
              <reflowLongStrings>false</reflowLongStrings>
              <formatJavadoc>false</formatJavadoc>
            </googleJavaFormat>
            <!-- google-java-format wraps a long `///` line as an ordinary comment, which takes the whole
                 doc comment off its declaration. -->
            <replaceRegex>
              <name>keep wrapped doc comments together</name>
              <searchRegex>(?m)^( *)(///.*)\n\1// ?(?!/)</searchRegex>
              <replacement>$1$2&#10;$1/// </replacement>
            </replaceRegex>
            <licenseHeader>
              <content>// SPDX-License-Identifier: Apache-2.0</content>
              <delimiter>(package |module |open module |import |///|/\*\*|@)</delimiter>
            </licenseHeader>
          </java>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>check</goal>
            </goals>
            <phase>process-sources</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <!-- Each profile selects tests; without one, Maven runs the quick tier. See docs/internals/testing.md. -->
  <profiles>
    <profile>
      <!-- The quick tier, which is also Maven's default. -->
      <id>quick</id>
      <properties>
        <test.excludedGroups>long,soak,root,kernel</test.excludedGroups>
      </properties>
    </profile>
    <profile>
      <!-- The tests of `./dev test`, apart from the guest. Needs root. -->
      <id>ci</id>
      <properties>
        <test.excludedGroups>long,soak</test.excludedGroups>
      </properties>
    </profile>
    <profile>
      <!-- Adds the long tests, and enlarges the simulations. -->
      <id>all</id>
      <properties>
        <test.excludedGroups>soak</test.excludedGroups>
        <test.profileArgs>-Dwarren.seeds=100 -Dwarren.workerSeeds=20 -Dwarren.agents=32 -Dwarren.nats=2 -Dwarren.megabytes=10 -Dwarren.containers=25 -Dwarren.paths=50</test.profileArgs>
      </properties>
    </profile>
    <profile>
      <!-- Only the tests in network namespaces. -->
      <id>integration</id>
      <properties>
        <test.excludedGroups>soak</test.excludedGroups>
        <groups>root</groups>
      </properties>
    </profile>
    <profile>
      <!-- The soak tests, and the simulations and clusters at full size. -->
      <id>large</id>
      <properties>
        <test.excludedGroups>kernel,explore</test.excludedGroups>
        <groups>soak,scalable</groups>
        <test.profileArgs>-Dwarren.seeds=5000 -Dwarren.workerSeeds=200 -Dwarren.agents=100 -Dwarren.nats=2 -Dwarren.megabytes=100 -Dwarren.containers=100 -Dwarren.paths=100 -Dwarren.nodes=10 -Dwarren.lookups=100000 -Dwarren.rotations=50 -Dwarren.runners=10000 -Dwarren.dead=999 -Dwarren.restarts=100 -Dwarren.updates=20 -Dwarren.bulkSeconds=300 -Dwarren.allVariants=true</test.profileArgs>
      </properties>
    </profile>
    <profile>
      <!-- For a benchmark that -Dtest names. -->
      <id>benchmark</id>
      <properties>
        <test.excludedGroups/>
        <test.redirect>false</test.redirect>
      </properties>
    </profile>
    <profile>
      <!-- The spoofing and plaintext tests, to repeat with another nft in PATH. -->
      <id>nft</id>
      <properties>
        <test.excludedGroups/>
        <test>GuardedOverlayTest,VxlanTest</test>
      </properties>
    </profile>
    <profile>
      <!-- The spoofing, isolation, MTU and plaintext tests, which otherwise run with the fast path. -->
      <id>no-fast-path</id>
      <properties>
        <test.excludedGroups/>
        <test>GuardedOverlayTest,FailClosedTest,VxlanTest,PathMtuTest,DockerNetworkTest</test>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <environmentVariables>
                <WARREN_TEST_SETTING>fast-path = off</WARREN_TEST_SETTING>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The tests to repeat with other values of WARREN_AEAD and WARREN_OFFLOADS. -->
      <id>tunnel</id>
      <properties>
        <test.excludedGroups/>
        <test>warren/tunnel/InteropTest,warren/tunnel/WireTest,warren/tunnel/WgToolTest</test>
      </properties>
    </profile>
    <profile>
      <!-- The Docker tests, with the oldest supported version. -->
      <id>oldest-docker</id>
      <properties>
        <test.excludedGroups/>
        <groups>docker</groups>
        <test.profileArgs>-Dwarren.docker=20.10</test.profileArgs>
      </properties>
    </profile>
  </profiles>
</project>
