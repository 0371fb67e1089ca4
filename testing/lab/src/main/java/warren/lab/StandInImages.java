// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.nio.file.Path;
import java.util.stream.Stream;

/// Builds images named like public ones from the packages of Debian and conda-forge, so that tests
/// need no registry.
public final class StandInImages {
    private static final String BUILD =
            """
            packages=$0 image=$1 program=$2
            shift 2
            cd "$(mktemp -d /run/image.XXXX)"
            chmod 755 .
            mkdir -p bin etc lib lib64 run tmp var/lib/nginx var/log/nginx
            chmod 1777 tmp
            echo nobody:x:65534:65534::/: >etc/passwd
            echo nogroup:x:65534: >etc/group
            cp "$packages/bin/busybox" bin
            for applet in $(bin/busybox --list | grep -vx busybox); do ln -s busybox "bin/$applet"; done
            if [ "$program" ]; then
                loader=$(find "$packages" -type f -name 'ld-linux*.so.*')
                libraries=$(find "$packages" -maxdepth 3 -type d -path '*/lib/*-linux-gnu' | paste -sd:)
                "$loader" --library-path "$libraries" --list "$program" |
                    awk '$2 == "=>" { print $3 }' | xargs -r cp -t lib
                cp "$loader" lib64
                cp "$program" bin
            fi
            tar -c . | docker import "$@" - "$image"
            """;

    private StandInImages() {}

    /// @param instructions further ones, as in a Dockerfile
    public static void busybox(Docker docker, String... instructions) {
        build(
                docker,
                "busybox",
                "",
                Stream.concat(Stream.of("CMD [\"sh\"]"), Stream.of(instructions))
                        .toArray(String[]::new));
    }

    /// It has no default configuration: mount `/etc/nginx/nginx.conf`.
    public static void nginx(Docker docker) {
        build(docker, "nginx", "usr/sbin/nginx", "CMD [\"nginx\", \"-g\", \"daemon off;\"]");
    }

    /// Protected mode is off, as in the public image.
    public static void redis(Docker docker) {
        build(
                docker,
                "redis",
                "usr/bin/redis-server",
                "CMD [\"redis-server\", \"--protected-mode\", \"no\"]");
    }

    /// Builds `traefik:2` or `traefik:3`.
    public static void traefik(Docker docker, int major) {
        build(
                docker,
                "traefik:" + major,
                Fixtures.path("conda-program", "traefik-" + major),
                "ENTRYPOINT [\"traefik\"]");
    }

    /// Runs as `nobody`, like the public image.
    public static void prometheus(Docker docker) {
        build(
                docker,
                "prom/prometheus",
                Fixtures.path("conda-program", "prometheus"),
                "USER nobody",
                "WORKDIR /tmp",
                "CMD [\"prometheus\", \"--config.file=/etc/prometheus/prometheus.yml\"]");
    }

    public static void etcd(Docker docker) {
        build(docker, "etcd", Fixtures.path("conda-program", "etcd"), "WORKDIR /tmp");
    }

    /// @param program an absolute path, a path within Debian's packages, or empty
    /// @param instructions as in a Dockerfile
    private static void build(Docker docker, String image, String program, String... instructions) {
        String packages =
                Fixtures.path(
                        "debian-root",
                        "bookworm",
                        "nginx",
                        "redis-server",
                        "socat",
                        "busybox-static");
        String path = program.isEmpty() ? "" : Path.of(packages).resolve(program).toString();
        Stream<String> changes = Stream.of(instructions).map(it -> "--change=" + it);
        docker.machine()
                .run(
                        Stream.concat(Stream.of("sh", "-ec", BUILD, packages, image, path), changes)
                                .toArray(String[]::new))
                .orFail();
    }
}
