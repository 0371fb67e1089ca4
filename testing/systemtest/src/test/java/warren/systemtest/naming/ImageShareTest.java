// SPDX-License-Identifier: Apache-2.0
package warren.systemtest.naming;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import warren.lab.Await;
import warren.lab.Docker;
import warren.lab.Lan;
import warren.lab.StandInImages;
import warren.lab.WarrenNode;
import warren.systemtest.Dist;

/// An image cannot share its containers, in either of Docker's image stores.
@Tag("root")
@Tag("long")
@Tag("docker")
final class ImageShareTest {
    private static final String RUN = "docker run --detach --network warren --name %s sleep 3600";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyTheUsersLabelShares(boolean containerdStore) {
        assumeFalse(containerdStore && "20.10".equals(System.getProperty("warren.docker")));
        try (Lan lan = new Lan()) {
            WarrenNode node = Dist.node(lan, "a", 1);
            Docker docker = new Docker(node.machine());
            if (containerdStore) {
                docker.start("--feature=containerd-snapshotter=true", "--storage-driver=native");
            } else {
                docker.start();
            }
            node.init();
            node.warren("docker", "enable").orFail();
            node.configure("discovery = warren");
            node.upgrade(Dist.launcher());
            StandInImages.busybox(docker);
            assertEquals(
                    containerdStore,
                    node.machine().sh("docker info").contains("io.containerd.snapshotter"));

            node.machine().sh(RUN.formatted("own -l warren.share=traefik -l traefik.a=b busybox"));
            node.machine().sh("docker commit own labelled");
            node.machine().sh(RUN.formatted("inherited labelled"));
            node.awaitProblem("container inherited is not shared");
            String status = node.warren("status").out();
            assertTrue(status.contains("warren.share=traefik,confirmed"), status);
            node.machine()
                    .sh(RUN.formatted("confirmed -l warren.share=traefik,confirmed labelled"));
            awaitListed(node, List.of("confirmed", "own"));

            // The tag moves to an image without the label, and the old image loses its last tag.
            node.machine().sh("docker tag busybox labelled; docker image prune --force");
            node.upgrade(Dist.launcher());
            node.awaitProblem("container inherited is not shared");
            awaitListed(node, List.of("confirmed", "own"));

            // Docker deletes the image of a stopped container, and can still start that container.
            node.machine()
                    .sh(
                            """
                            docker kill inherited confirmed
                            docker rmi --force $(docker inspect --format '{{.Image}}' inherited)
                            docker start inherited
                            """);
            Await.until(
                    "status reports the missing image",
                    () -> node.warren("status").out().contains("cannot inspect its image"));
            awaitListed(node, List.of("own"));
        }
    }

    private static void awaitListed(WarrenNode node, List<String> names) {
        String list =
                "docker -H unix:///run/warren/discovery/docker.sock ps --format '{{.Names}}' || true";
        Await.until(
                "the socket lists " + names,
                () -> node.machine().sh(list).lines().sorted().toList().equals(names));
    }
}
