// SPDX-License-Identifier: Apache-2.0
package warren.systemtest;

import java.io.IOException;
import warren.lab.Await;
import warren.lab.Fixtures;
import warren.lab.Machine;
import warren.lab.Running;

/// Debian's Squid and nginx.
public final class WebProxies {
    public static final String PASSWORD = "s3cret@:x";

    /// The certificate of an inspecting Squid's authority, or of nginx, on its machine.
    static final String CERTIFICATE = "/run/proxy/cert.pem";

    private static final String SQUID =
            """
            pid_filename none
            cache deny all
            access_log none
            cache_log /dev/null
            netdb_filename none
            pinger_enable off
            visible_hostname proxy
            dns_nameservers 127.0.0.1
            cache_effective_user nobody
            mime_table /dev/null
            icon_directory /run/proxy
            error_directory /run/squid/usr/share/squid/errors/en
            err_page_stylesheet /dev/null
            unlinkd_program /bin/cat
            logfile_daemon /bin/cat
            sslcrtd_program /run/proxy/certgen
            """;

    private WebProxies() {}

    /// On port 3128, for the user `alice`.
    public static void authenticatingSquid(Machine machine) {
        squid(
                machine,
                """
                http_port 3128
                auth_param basic program /run/proxy/auth
                acl users proxy_auth REQUIRED
                http_access allow users
                http_access deny all
                """);
    }

    /// On port 3128. It decrypts connections, and signs a certificate for every server.
    public static void inspectingSquid(Machine machine) {
        squid(
                machine,
                """
                http_port 3128 ssl-bump tls-cert=/run/proxy/cert.pem tls-key=/run/proxy/key.pem generate-host-certificates=on
                acl first at_step SslBump1
                ssl_bump peek first
                ssl_bump bump all
                sslproxy_cert_error allow all
                sslproxy_cert_sign signTrusted all
                http_upgrade_request_protocols websocket allow all
                http_access allow all
                """);
    }

    /// Its helpers run as `nobody`, who cannot enter the cache directory.
    private static void squid(Machine machine, String configuration) {
        String root = Fixtures.path("debian-root", "trixie", "squid-openssl");
        certificate(machine, root, "10.9.9.9");
        machine.write("/run/proxy/squid.conf", SQUID + configuration);
        machine.sh(
                """
                mkdir /run/squid
                mount --bind %1$s /run/squid
                mount -t tmpfs shm /dev/shm
                cd /run/proxy
                sed 's,%1$s,/run/squid,g; s,sbin/squid-openssl,lib/squid/security_file_certgen,' %1$s/wrap/squid-openssl >certgen
                cat >auth <<'END'
                #!/bin/sh
                while read -r line; do case $line in 'alice s3cret@:x' | 'alice s3cret%%40%%3Ax') echo OK ;; *) echo ERR ;; esac; done
                END
                chmod a+rx *
                """
                        .formatted(root));
        start(
                machine,
                3128,
                root + "/wrap/squid-openssl",
                "-N",
                "-d1",
                "-f",
                "/run/proxy/squid.conf");
    }

    /// On port 443 of `address`, with the configuration of `docs/guides/connectivity.md`. The path
    /// `/no-upgrade` lacks the headers that WebSocket needs.
    public static void nginx(Machine machine, String address) throws IOException {
        String root = Fixtures.path("debian-root", "trixie", "nginx-light");
        certificate(machine, Fixtures.path("debian-root", "trixie", "squid-openssl"), address);
        String location =
                Manual.nginxBlocks(Manual.read(Manual.ROOT.resolve("docs/guides/connectivity.md")))
                        .getFirst();
        machine.write(
                "/run/proxy/nginx.conf",
                """
                daemon off;
                master_process off;
                pid /run/proxy/pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path /run/proxy/t; proxy_temp_path /run/proxy/t; fastcgi_temp_path /run/proxy/t;
                  uwsgi_temp_path /run/proxy/t; scgi_temp_path /run/proxy/t;
                  server {
                    listen 443 ssl;
                    ssl_certificate /run/proxy/cert.pem;
                    ssl_certificate_key /run/proxy/key.pem;
                    location /no-upgrade { proxy_pass http://127.0.0.1:8080; }
                    %s
                  }
                }
                """
                        .formatted(location));
        start(machine, 443, root + "/wrap/nginx", "-e", "stderr", "-c", "/run/proxy/nginx.conf");
    }

    private static void certificate(Machine machine, String root, String address) {
        machine.sh(
                """
                mkdir /run/proxy
                cd /run/proxy
                OPENSSL_CONF=/dev/null %s/wrap/openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem \
                    -subj /CN=Example -addext basicConstraints=CA:TRUE -addext subjectAltName=IP:%s
                """
                        .formatted(root, address));
    }

    private static void start(Machine machine, int port, String... command) {
        Running server = machine.start(machine.file("/run/proxy.log"), command);
        server.await(
                "it listens",
                Await.TIMEOUT,
                () -> !machine.sh("ss -Hltn sport = " + port).isBlank());
    }

    /// Makes the certificate the client's only system authority.
    public static void trust(Machine client, Machine server) {
        client.sh("rm -rf /etc/ssl; mkdir -p /etc/ssl/certs");
        client.write("/etc/ssl/certs/ca-certificates.crt", server.sh("cat " + CERTIFICATE));
        client.sh("chmod 644 /etc/ssl/certs/ca-certificates.crt"); // as distributions install it
    }
}
