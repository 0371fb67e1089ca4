// SPDX-License-Identifier: Apache-2.0
package warren.agent.membership.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import warren.agent.base.store.SavedNode;
import warren.agent.base.store.TestNodes;
import warren.agent.membership.map.TestMaps;
import warren.cluster.node.Member;
import warren.control.RefusedException;

class NodeLookupTest {
    private final SavedNode own = TestNodes.node("own", 1);
    private final Member a = member("a", 2);
    private final Member twin = member("twin", 3);
    private final Member other = member("twin", 4);
    private final MembersView view = view(a, twin, other);

    @Test
    void toleratesOtherSpellingsButPrefersAnExactMatch() throws Exception {
        for (String wanted : List.of("A", "a.", "A.Warren.Internal.", "“a”", "\u200Ba\u00A0\r")) {
            assertEquals(a, find(wanted, view));
        }
        Member[] similar = {member("web", 5), member("Web", 6), member("web.warren.internal", 7)};
        for (Member each : similar) {
            assertEquals(each, find(each.record().name(), view(similar)));
        }
        assertThrows(RefusedException.class, () -> find("WEB", view(similar)));
        assertEquals("that is the local node", refusal("OWN.", view));
    }

    @Test
    void findsANodeByNameIdOrIdPrefix() throws Exception {
        for (String wanted : List.of("a", a.id().toString(), a.id().toString().substring(0, 6))) {
            assertEquals(a, find(wanted, view));
        }
        assertEquals(other, find(other.id().toString(), view));
    }

    @Test
    void refusesASharedNameAndListsBothIds() {
        assertEquals(
                "2 nodes are called twin: " + twin.id() + " (alive), " + other.id() + " (alive)",
                refusal("twin", view));
    }

    @Test
    void doesNotConfuseANamesakeWithThisNode() {
        Member namesake = member("own", 5);
        assertEquals("that is the local node", refusal("own", view));
        assertEquals(
                "2 nodes are called own: "
                        + own.own().id()
                        + " (this node), "
                        + namesake.id()
                        + " (alive)",
                refusal("own", view(namesake)));
    }

    @Test
    void refusesUnknownNamesAndShortPrefixes() {
        assertEquals("no node named nobody", refusal("nobody", view));
        String three = a.id().toString().substring(0, 3);
        assertEquals("no node named " + three, refusal(three, view));
    }

    private static String refusal(String wanted, MembersView view) {
        return assertThrows(RefusedException.class, () -> find(wanted, view)).problem().cause();
    }

    private MembersView view(Member... members) {
        return new MembersView(own.own(), new ArrayList<>(List.of(members)));
    }

    private static Member member(String name, int seed) {
        var record = TestNodes.node(name, seed).own();
        return TestMaps.alive(record);
    }

    private static Member find(String wanted, MembersView view) throws RefusedException {
        return NodeLookup.required(wanted, NodeLookup.matchAnySpelling(wanted, view));
    }
}
