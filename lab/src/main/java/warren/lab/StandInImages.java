// SPDX-License-Identifier: Apache-2.0
package warren.lab;

/// Builds images named like public ones from Debian's packages, so that tests need no registry.
public final class StandInImages {
    private static final String BUILD =
            """
            packages=$0 image=$1 program=$2 command=$3
            cd "$(mktemp -d /run/image.XXXX)"
            chmod 755 .
            mkdir -p bin etc lib lib64 run tmp var/lib/nginx var/log/nginx
            echo nobody:x:65534:65534::/: >etc/passwd
            echo nogroup:x:65534: >etc/group
            cp "$packages/bin/busybox" bin
            for applet in $(bin/busybox --list | grep -vx busybox); do ln -s busybox "bin/$applet"; done
            if [ "$program" ]; then
                loader=$(find "$packages" -type f -name 'ld-linux*.so.*')
                libraries=$(find "$packages" -maxdepth 3 -type d -path '*/lib/*-linux-gnu' | paste -sd:)
                "$loader" --library-path "$libraries" --list "$packages/$program" |
                    awk '$2 == "=>" { print $3 }' | xargs cp -t lib
                cp "$loader" lib64
                cp "$packages/$program" bin
            fi
            tar -c . | docker import --change "CMD $command" - "$image"
            """;

    private StandInImages() {}

    public static void busybox(Docker docker) {
        build(docker, "busybox", "", "[\"sh\"]");
    }

    /// It has no default configuration: mount `/etc/nginx/nginx.conf`.
    public static void nginx(Docker docker) {
        build(docker, "nginx", "usr/sbin/nginx", "[\"nginx\", \"-g\", \"daemon off;\"]");
    }

    /// Protected mode is off, as in the public image.
    public static void redis(Docker docker) {
        build(
                docker,
                "redis",
                "usr/bin/redis-server",
                "[\"redis-server\", \"--protected-mode\", \"no\"]");
    }

    private static void build(Docker docker, String image, String program, String command) {
        String packages =
                Fixtures.path("debian-root", "bookworm", "nginx", "redis-server", "busybox-static");
        docker.machine().run("sh", "-ec", BUILD, packages, image, program, command).orFail();
    }
}
