plugins {
    java
    id("org.springframework.boot") version "4.2.1"
    id("io.spring.dependency-management") version "1.1.7"
}

java.toolchain.languageVersion = JavaLanguageVersion.of(25)

repositories {
    mavenCentral()
    mavenLocal { content { includeGroup("io.processhub") } }
}

dependencies {
    implementation("io.processhub:processhub-spring-boot-starter:0.1.0-SNAPSHOT")
}

tasks.bootRun {
    // Hazelcast uses sun.misc.Unsafe, of which the JDK would warn.
    jvmArgs("-XX:+ExitOnOutOfMemoryError", "--sun-misc-unsafe-memory-access=allow")
}
