// SPDX-License-Identifier: Apache-2.0
package warren.tunnel.confine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The user and group of a confined process.
record Account(int uid, int gid) {
    /// Debian and systemd assign none of the IDs from here to 65533, and a container's usual range
    /// of 65,536 IDs includes them.
    private static final int FIRST_SPARE_ID = 65_520;

    private static final int LAST_SPARE_ID = 65_533;

    // The fields of /etc/passwd. /etc/group has the name and the ID in the same places.
    private static final int NAME = 0;
    private static final int ID = 2;
    private static final int GROUP_ID = 3;

    /// Reads only the local files, because a directory service may need the network that this
    /// process is about to provide.
    static Account of(Role role) throws IOException {
        return choose(role, lines(Path.of("/etc/passwd")), lines(Path.of("/etc/group")));
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.exists(file) ? Files.readAllLines(file, ISO_8859_1) : List.of();
    }

    /// The role's own account or, as when Warren runs from a checkout, IDs that have no account.
    /// The process owns no file, so its IDs may differ from one start to the next.
    static Account choose(Role role, List<String> passwd, List<String> group) throws IOException {
        Set<Integer> taken = new HashSet<>();
        for (String line : passwd) {
            String[] fields = line.split(":", -1);
            Account account = new Account(id(fields, ID), id(fields, GROUP_ID));
            if (fields[NAME].equals(role.userName())
                    && account.uid > 0
                    && account.gid > 0
                    && countUsers(passwd, ID, account.uid) == 1
                    && countUsers(passwd, GROUP_ID, account.gid) == 1) {
                return account;
            }
            taken.add(account.uid);
            taken.add(account.gid);
        }
        for (String line : group) {
            taken.add(id(line.split(":", -1), ID));
        }
        for (int id = FIRST_SPARE_ID + role.number();
                id <= LAST_SPARE_ID;
                id += Role.values().length) {
            if (!taken.contains(id)) {
                return new Account(id, id);
            }
        }
        throw new IOException(
                "it has no user; run `useradd --system --user-group " + role.userName() + "`");
    }

    private static long countUsers(List<String> passwd, int field, int value) {
        return passwd.stream().filter(it -> id(it.split(":", -1), field) == value).count();
    }

    /// Returns -1 for a line without that number, such as a comment.
    private static int id(String[] fields, int index) {
        try {
            return index < fields.length ? Integer.parseInt(fields[index]) : -1;
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}
