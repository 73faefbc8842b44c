# Writes a Maven project with one POM for each selected line of peers.txt. The POMs do not inherit from Ashlar's
# parent, so that no peer runs on a library version that it did not choose.
#
#   awk -v peers='cache/caffeine lsm/rocksdb' -v platform=linux-amd64 -v out=FOLDER -f peers.awk ../pom.xml pom.xml peers.txt

function element(name, text) { return "<" name ">" text "</" name ">" }

function coordinates(group, artifact, version) {
  return element("groupId", group) element("artifactId", artifact) element("version", version)
}

function project(file, artifact, body) {
  print element("project", element("modelVersion", "4.0.0") coordinates("io.ashlar.peers", artifact, "1") \
    element("packaging", "pom") body) > (out "/" file)
  close(out "/" file)
}

function dependency(library,  part, count) {
  sub("PLATFORM", platform, library)
  count = split(library, part, ":")
  if (count == 1) return element("dependency", coordinates("io.ashlar", library, ashlar))
  if (!((part[3] ".version") in property)) {
    print "peers.txt:" FNR ": no POM has the property " part[3] ".version" > "/dev/stderr"
    exit 1
  }
  return element("dependency", coordinates(part[1], part[2], property[part[3] ".version"]) \
    (count > 3 ? element("classifier", part[4]) : ""))
}

FILENAME ~ /pom\.xml$/ {
  split($0, field, /[<>]/)
  if (field[2] ~ /\.version$/) property[field[2]] = field[3]
  if (field[2] == "version" && ashlar == "") ashlar = field[3]
  next
}

/^[a-z]/ {
  split($0, column, / *\| */)
  folder = column[1]
  if (!index(" " peers " ", " " folder " ")) next
  name = folder
  sub("/", "-", name)
  dependencies = ""
  count = split(column[3], libraries, " ")
  for (i = 1; i <= count; i++) dependencies = dependencies dependency(libraries[i])
  target = "${maven.multiModuleProjectDirectory}/benchmarks/target/lib/" folder
  copy = element("phase", "package") element("goals", element("goal", "copy-dependencies")) \
    element("configuration", element("includeScope", "runtime") element("outputDirectory", target))
  plugin = coordinates("org.apache.maven.plugins", "maven-dependency-plugin", property["maven-dependency-plugin.version"]) \
    element("executions", element("execution", copy))
  project(name ".xml", name, element("dependencies", dependencies) element("build", element("plugins", element("plugin", plugin))))
  modules = modules element("module", name ".xml")
}

END { project("pom.xml", "peers", element("modules", modules)) }
