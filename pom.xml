<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.processhub</groupId>
  <artifactId>processhub-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>processhub-parent</name>
  <description>Supervised, keyed processes spread over the members of a Spring Boot application.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>processhub-spring-boot-autoconfigure</module>
    <module>processhub-spring-boot-starter</module>
    <module>processhub-spring-boot-autoconfigure/browser-tests</module>
    <module>sample-app</module>
    <module>cluster-tests</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- A fixed timestamp makes the jars reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>

    <spring-boot.version>4.2.1</spring-boot.version>
    <spring-cloud.version>2026.0.1</spring-cloud.version>
    <!-- The version that micrometer-tracing uses. -->
    <context-propagation.version>1.2.1</context-propagation.version>
    <!-- The version that the library is compiled against, and that applications without Boot's dependency management get. -->
    <hazelcast.version>5.7.0</hazelcast.version>
    <!-- With H2 2.5.252, a kill loses commits once space in the file is reused. Run the sample's long LocalDatabaseTest before
         you raise this version. The library's tests use that of Spring Boot. -->
    <sample.h2.version>2.4.240</sample.h2.version>
    <aws-jdbc-wrapper.version>4.4.0</aws-jdbc-wrapper.version>
    <archunit.version>1.5.1</archunit.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- spring-boot:run executes the lifecycle up to test-compile. Tests are compiled one phase later, so that running the sample
         neither compiles them nor downloads the Kotlin compiler. -->
    <processhub.tests.compile-phase>process-test-classes</processhub.tests.compile-phase>
    <!-- All default Error Prone checks are enabled except these, which conflict with the project's conventions:
         - ReferenceEquality: identity comparisons are intentional
         - FutureReturnValueIgnored: fire-and-forget calls do not wait for a result
         - ArrayRecordComponent: records that hold byte arrays are never compared
         - EnumOrdinal: the wire format uses ordinals
         - ImmutableEnumChecker: strategies and functions are not annotated as immutable
         - JdkObsolete, NonApiType: SortedSet and LinkedHashMap document that the order matters
         - StringSplitter: dropping trailing empty strings is intended
         - MissingOverride: examples are kept as short as they appear in the documentation
         - the last six concern style, which is left to the formatter -->
    <error-prone.checks>-XepExcludedPaths:.*/generated-sources/.* -Xep:ReferenceEquality:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:ArrayRecordComponent:OFF -Xep:EnumOrdinal:OFF -Xep:ImmutableEnumChecker:OFF -Xep:JdkObsolete:OFF -Xep:NonApiType:OFF -Xep:StringSplitter:OFF -Xep:MissingOverride:OFF -Xep:OperatorPrecedence:OFF -Xep:UnnecessaryParentheses:OFF -Xep:CanonicalDuration:OFF -Xep:DoNotCallSuggester:OFF -Xep:ExposedPrivateType:OFF -Xep:EffectivelyPrivate:OFF</error-prone.checks>
    <nullaway.checks>-Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</nullaway.checks>
    <!-- Makes -DskipTests skip the integration tests as well. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- CONTRIBUTING.md describes these tags. -->
    <excludedGroups>variation,extended,root,long</excludedGroups>
    <!-- Skipped in every module except the sample, so that spring-boot:run works from the root. -->
    <spring-boot.run.skip>true</spring-boot.run.skip>
    <!-- Test output goes to target/*-reports/*-output.txt. Set to false to see it on the console. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>

    <!-- Opens the JDK internals that Hazelcast uses; otherwise it logs a warning at startup. The JVM also exits on
         OutOfMemoryError, because it would otherwise hang while its children run nowhere. -->
    <hazelcast.add-opens>java.base/java.lang java.base/sun.nio.ch java.management/sun.management jdk.management/com.sun.management.internal</hazelcast.add-opens>
    <hazelcast.add-exports>java.base/jdk.internal.ref</hazelcast.add-exports>
    <processhub.jvm-flags>
      --add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.management/sun.management=ALL-UNNAMED --add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
      --sun-misc-unsafe-memory-access=allow -XX:+ExitOnOutOfMemoryError
    </processhub.jvm-flags>
    <!-- Flags that speed up the tests. C2 is disabled because it would take half of the total time for code that runs only for
         seconds. Hazelcast uses fewer partitions, because migrating the default 271 on every membership change would take 40% of
         the remaining time. The code cache is enlarged because one JVM runs many tests, and the metaspace is presized to avoid a
         garbage collection whenever it grows. Huge pages (Linux only) save a few more percent. The default sweeper threshold
         causes a full collection after a few minutes, which pauses all members of a test for seconds on a busy machine. -->
    <processhub.tests.jvm-flags>${processhub.jvm-flags} -Xmx2g -Xmn400m -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:SweeperThreshold=90 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off -Dhazelcast.partition.count=31 -Dhazelcast.metrics.enabled=false -Dtests.excluded-tags=${excludedGroups} ${processhub.tests.more-jvm-flags}</processhub.tests.jvm-flags>
    <processhub.tests.more-jvm-flags/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Declared before Boot's BOM, so that upgrading Boot does not change the Hazelcast version. -->
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
        <classifier>tests</classifier>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Imported after Boot's BOM, so that Boot's newer versions win where both manage a dependency. -->
      <dependency>
        <groupId>org.springframework.cloud</groupId>
        <artifactId>spring-cloud-dependencies</artifactId>
        <version>${spring-cloud.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>io.processhub</groupId>
        <artifactId>processhub-spring-boot-autoconfigure</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.processhub</groupId>
        <artifactId>processhub-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${project.basedir}/..</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>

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
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <!-- -Dprocesshub.seed and -Dprocesshub.long are passed from Maven's command line to the tests unchanged. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${processhub.tests.jvm-flags}</argLine>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${processhub.tests.jvm-flags}</argLine>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <!-- Use the class files, because tests cannot load classes from a repackaged Spring Boot jar. -->
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <!-- The compiler runs for only a minute, so C2 would cost more time than it saves. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseParallelGC</arg>
              <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
              <arg>-J-XX:+UseTransparentHugePages</arg>
              <arg>-J-Xlog:pagesize=off</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <!-- Replaced because a default execution always runs first in its phase, and Kotlin must be compiled before Java. -->
            <execution>
              <id>default-testCompile</id>
              <phase>none</phase>
            </execution>
            <execution>
              <id>tests</id>
              <phase>${processhub.tests.compile-phase}</phase>
              <goals>
                <goal>testCompile</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <version>${spring-boot.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>ProcessHub needs Maven 3.10 or later. Run ./mvnw, which downloads it.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>ProcessHub needs JDK 25 or later. Point JAVA_HOME at it.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>io.spring.javaformat</groupId>
        <artifactId>spring-javaformat-maven-plugin</artifactId>
        <version>0.0.48</version>
        <configuration>
          <testSourceDirectories>
            <directory>${project.basedir}/src/test/java</directory>
            <directory>${project.basedir}/src/testFixtures/java</directory>
          </testSourceDirectories>
        </configuration>
      </plugin>
      <!-- Runs one test JVM per core. Surefire's own "1C" has no upper limit, so it could exhaust the memory of
           a machine with many cores. -DforkCount overrides the result. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <id>count-forks</id>
            <phase>process-classes</phase>
            <goals>
              <goal>cpu-count</goal>
            </goals>
            <configuration>
              <cpuCount>processhub.tests.forks</cpuCount>
            </configuration>
          </execution>
          <execution>
            <id>at-most-six-forks</id>
            <phase>process-classes</phase>
            <goals>
              <goal>regex-property</goal>
            </goals>
            <configuration>
              <name>forkCount</name>
              <value>${processhub.tests.forks}</value>
              <regex>\d\d+|[7-9]</regex>
              <replacement>6</replacement>
              <failIfNoMatch>false</failIfNoMatch>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Declared in the root project so that "spring-boot:run" resolves there. -->
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Activated only by benchmarks/run. -->
    <profile>
      <id>benchmarks</id>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
    <!-- The oldest supported Spring Boot. Hazelcast keeps its version, because startup rejects the one that this Boot manages. -->
    <profile>
      <id>boot-4.1</id>
      <properties>
        <spring-boot.version>4.1.3</spring-boot.version>
        <spring-cloud.version>2025.1.5</spring-cloud.version>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <!-- These tests use NameGenerator, which has a different name before Spring Framework 7.1. -->
              <testExcludes>
                <testExclude>**/AotSwitchesClusterTest.java</testExclude>
              </testExcludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- A test that is selected by its feature or name runs even if it is tagged "variation" or "extended". -->
    <profile>
      <id>selected-feature</id>
      <activation>
        <property>
          <name>groups</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>root,long</excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>selected-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>root,long</excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>selected-integration-test</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>root,long</excludedGroups>
      </properties>
    </profile>
    <!-- Adds static analysis, the extended tests and the short form of the fault suite. -->
    <profile>
      <id>ci</id>
      <properties>
        <excludedGroups>long</excludedGroups>
        <processhub.tests.compile-phase>test-compile</processhub.tests.compile-phase>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <!-- The project does not use Java serialization, and dependencies may refer to annotations that are not on the
                       class path. -->
                  <arg>-Xlint:all,-processing,-classfile,-serial</arg>
                  <arg>-Werror</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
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
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${error-prone.checks} ${nullaway.checks}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>for-old-jvms</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${error-prone.checks} ${nullaway.checks}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>tests</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${error-prone.checks} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>io.spring.javaformat</groupId>
            <artifactId>spring-javaformat-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>validate</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Maven downloads a plugin's dependencies even if the plugin then skips its work, so the compilers are unbound instead. -->
    <profile>
      <id>no-tests</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <processhub.tests.compile-phase>none</processhub.tests.compile-phase>
      </properties>
    </profile>
    <!-- Adds Javadoc and a CycloneDX SBOM to the published modules. -Dgpg.skip=false also signs every file. -->
    <profile>
      <id>release</id>
      <properties>
        <gpg.skip>true</gpg.skip>
        <deployAtEnd>true</deployAtEnd>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <skip>${maven.deploy.skip}</skip>
              <doclint>none</doclint>
              <excludePackageNames>io.processhub.internal:io.processhub.internal.*</excludePackageNames>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <outputFormat>json</outputFormat>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
