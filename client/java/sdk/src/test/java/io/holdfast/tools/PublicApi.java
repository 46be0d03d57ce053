package io.holdfast.tools;

import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the SDK's public types and members, one fact per line. A compatible change only adds lines. */
public final class PublicApi {
  private PublicApi() {}

  /** Prints the facts of a directory of classes, which must be on the class path. */
  public static void main(String[] args) throws Exception {
    facts(Path.of(args[0])).forEach(System.out::println);
  }

  public static SortedSet<String> facts(Path classes) throws IOException, ClassNotFoundException {
    var facts = new TreeSet<String>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (String file : files.map(it -> classes.relativize(it).toString()).filter(it -> it.matches("[^-]*\\.class")).toList()) {
        Class<?> type = Class.forName(file.replace(".class", "").replace('/', '.'), false, PublicApi.class.getClassLoader());
        if (Modifier.isPublic(type.getModifiers())) {
          // A client's generated methods are listed as its own, so the class that declares them may change.
          describe(type).map(it -> type.getName() + " " + it).filter(it -> !it.matches(".*io\\.holdfast\\.(internal|generated)\\..*"))
              .forEach(it -> facts.add(it.replaceAll("io\\.holdfast\\.|java\\.(lang|util)\\.", "")));
        }
      }
    }
    return facts;
  }

  private static Stream<String> describe(Class<?> type) {
    var facts = Stream.<String>builder().add(type.isInterface() ? "is an interface" : "is a class");
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      var required = Stream.of(type.getMethods()).filter(it -> Modifier.isAbstract(it.getModifiers())).map(it -> it.getName());
      facts.add("can be extended by implementing " + required.sorted().toList());
    }
    for (Class<?> parent = type; isOwn(parent); parent = parent.getSuperclass()) {
      Stream.concat(Stream.ofNullable(parent.getGenericSuperclass()), Stream.of(parent.getGenericInterfaces()))
          .filter(it -> it != Object.class).forEach(it -> facts.add("extends " + it.getTypeName()));
    }
    Stream.of(type.getConstructors()).forEach(it -> facts.add("new" + signature(it)));
    Stream.of(type.getFields()).forEach(it -> facts.add(member(it.getModifiers(), it.getName(), it.getGenericType())));
    Stream.of(type.getMethods()).filter(it -> isOwn(it.getDeclaringClass()))
        .forEach(it -> facts.add(member(it.getModifiers(), it.getName() + signature(it), it.getGenericReturnType())));
    return facts.build();
  }

  private static boolean isOwn(Class<?> type) {
    return type != null && type.getName().startsWith("io.holdfast.");
  }

  private static String member(int modifiers, String name, Type type) {
    return (Modifier.isStatic(modifiers) ? "static " : "") + name + ": " + type.getTypeName();
  }

  private static String signature(Executable callable) {
    String thrown = names(callable.getGenericExceptionTypes());
    return "(" + names(callable.getGenericParameterTypes()) + (callable.isVarArgs() ? "...)" : ")")
        + (thrown.isEmpty() ? "" : " throws " + thrown);
  }

  private static String names(Type[] types) {
    return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", "));
  }
}
