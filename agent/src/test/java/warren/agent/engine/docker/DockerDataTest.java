// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import warren.agent.machine.container.DataSet;

/// Which containers keep data, from what `docker inspect` says.
class DockerDataTest {
    private static final String VOLUME =
            "{'Type':'volume','Name':'pg','Driver':'local','Destination':'/x','RW':true}";

    private final FakeDocker docker = new FakeDocker();

    private static String bind(String destination) {
        return "{'Type':'bind','Source':'/srv','Destination':'" + destination + "','RW':true}";
    }

    /// The image declares `/var/lib/db`, and the container also `/own`.
    private DataSet dataOf(String name, String mount, String labels, String options)
            throws IOException {
        String path = "/containers/" + name + "/json";
        docker.answers.put(
                "/images/sha256%3A1/json",
                "{'Config':{'Volumes':{'/var/lib/db/':{}}}}".replace('\'', '"'));
        docker.answers.put(
                path,
                """
                {'Id':'%6$s','Name':'/%s','Image':'sha256:1','State':{'Running':true},'Mounts':[%s],
                 'Config':{'Volumes':{'/var/lib/db/':{},'/own':{}},'Labels':{%s}},
                 'NetworkSettings':{'Networks':{'warren':{'EndpointID':'%s','DriverOpts':{%s}}}}}"""
                        .formatted(name, mount, labels, name, options, "ab".repeat(32))
                        .replace('\'', '"'));
        var inventory = new DockerInventory(docker, Runnable::run, Runnable::run, () -> 0, Map::of);
        inventory.apply(new DockerEvent("start", name, "", ""));
        Set<String> keys = Set.of(DockerPlugin.key(name));
        DataSet data =
                inventory.names(keys, inventory.shares(keys)).get(DockerPlugin.key(name)).data();
        assertEquals(
                data.exists() ? Set.of(data.id()) : Set.of(),
                inventory.contents().dataSets().keySet());
        return data;
    }

    static Stream<Arguments> mounts() {
        return Stream.of(
                Arguments.of(VOLUME, true),
                Arguments.of(VOLUME.replace("true", "false"), false),
                Arguments.of(VOLUME.replace("local", "rexray"), false),
                Arguments.of("{'Type':'tmpfs','Destination':'/var/lib/db','RW':true}", false),
                Arguments.of(bind("/var/lib/db"), true),
                Arguments.of(bind("/var/lib"), true),
                Arguments.of(bind("/var/lib/db/wal"), true),
                Arguments.of(bind("/var/lib/db").replace("true", "false"), false),
                Arguments.of(bind("/var/lib/db2"), false),
                Arguments.of(bind("/own"), false),
                Arguments.of("", false));
    }

    @ParameterizedTest
    @MethodSource
    void mounts(String mount, boolean keepsData) throws IOException {
        assertEquals(keepsData, dataOf("db", mount, "", "").exists());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
            true  | 'warren.replica':'true'  | ""                      | false
            true  | 'warren.replica':' Yes ' | ""                      | false
            true  | 'warren.replica':'3'     | ""                      | true
            false | 'warren.replica':'false' | ""                      | true
            true  | 'warren.replica':'false' | 'warren.replica':'true' | false
            true  | 'warren.share':'traefik','traefik.enable':'true'  | "" | false
            true  | 'warren.share':'traefik','traefik.enable':'false' | "" | true
            true  | 'traefik.enable':'true'  | ""                      | true
            true  | 'warren.share':'prometheus','prometheus.port':'1' | "" | true
            true  | 'warren.share':'traefik','traefik.enable':'true','warren.replica':'false' | "" | true
            true  | 'com.docker.compose.project':'p','com.docker.compose.service':'s','com.docker.compose.oneoff':'True' | "" | false
            true  | 'com.docker.compose.project':'p','com.docker.compose.service':'s','com.docker.compose.hook':'pre_start' | "" | false
            """)
    void labelsAndOptions(boolean hasVolume, String labels, String options, boolean keepsData)
            throws IOException {
        assertEquals(keepsData, dataOf("db", hasVolume ? VOLUME : "", labels, options).exists());
    }

    @Test
    void containersWithTheSameVolumeAreOneSet() throws IOException {
        String set = dataOf("old", VOLUME, "", "").id();
        assertEquals(set, dataOf("new", VOLUME, "", "").id());
        assertNotEquals(set, dataOf("old", VOLUME.replace("pg", "other"), "", "").id());
    }

    @ParameterizedTest
    @CsvSource({
        "/var/lib/docker/volumes/pg/_data, ext4, true",
        "/volumes/pg/_data, tmpfs, true", // Docker's own directory is in memory
        "/, tmpfs, false",
        "/, nfs4, false",
        "/export/pg, cifs, false",
        "/, fuse.glusterfs, false",
        "/appdata, fuse.shfs, true"
    })
    void temporaryAndNetworkFileSystemsDoNotCount(String root, String type, boolean counts) {
        MountTable table =
                MountTable.parse(
                        List.of(
                                "damaged",
                                "1 0 0:1 / /my\\040data rw - tmpfs covered rw",
                                "2 1 8:1 %s /my\\040data rw shared:1 - %s source rw"
                                        .formatted(root, type)));
        assertEquals(counts, table.isLocalAndDurable("/my data"));
    }
}
