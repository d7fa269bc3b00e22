// The Gradle builds of the manual, which .ci/gradle tests against the packaged starter.
pluginManagement {
    repositories {
        mavenCentral()
    }
}

include("feeds", "home")

// The library's tests run the quick start's application, so its source is among them.
gradle.afterProject {
    if (name == "feeds") {
        the<SourceSetContainer>()["main"].java.srcDir("../../../processhub-spring-boot-autoconfigure/src/test/java/com/example/feeds")
    }
}
