plugins {
    kotlin("jvm") version "2.4.21"
    kotlin("plugin.spring") version "2.4.21"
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
    implementation("tools.jackson.module:jackson-module-kotlin")
    implementation("org.jetbrains.kotlinx:kotlinx-coroutines-reactor")    // only for suspend functions
    implementation("org.springframework.boot:spring-boot-reactor")
    implementation("io.micrometer:context-propagation")
    implementation("org.springframework.boot:spring-boot-starter-jdbc")
    implementation("org.springframework.boot:spring-boot-starter-security")
    implementation("org.springframework.boot:spring-boot-starter-validation")
    implementation("org.springframework.boot:spring-boot-starter-webmvc")
    runtimeOnly("com.h2database:h2")
    testImplementation("org.springframework.boot:spring-boot-starter-test")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

kotlin.compilerOptions.allWarningsAsErrors = true

tasks.test {
    useJUnitPlatform()
    jvmArgs("-XX:TieredStopAtLevel=1", "--sun-misc-unsafe-memory-access=allow")
    testLogging {
        events("passed", "failed")
        setExceptionFormat("full")
    }
}
