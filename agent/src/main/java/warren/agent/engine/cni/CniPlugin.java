// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import warren.agent.base.api.CniResponse;
import warren.agent.engine.cni.CniCall.Command;
import warren.agent.engine.cni.CniException.Code;
import warren.cluster.node.ContainerNetwork;
import warren.control.RefusedException;
import warren.control.text.UserText;

/// Handles calls from container runtimes, even while this host belongs to no cluster. Thread-safe.
public final class CniPlugin {
    private static final Logger LOG = System.getLogger(CniPlugin.class.getName());

    private final Source source;
    private final Netavark netavark = new Netavark(this::answer, this::select, Path.of("/"));
    private final ConfigurationDirectory configurations = new ConfigurationDirectory(Path.of("/"));

    /// Supplies the network of the running node.
    public interface Source {
        /// @throws RefusedException if the host belongs to no cluster
        CniNetwork network() throws RefusedException;
    }

    public CniPlugin(Source source) {
        this.source = source;
    }

    /// @param request see [CniCall#parse]
    public CniResponse answer(byte[] request) {
        try {
            CniCall call = CniCall.parse(request);
            return Netavark.isSubcommand(call)
                    ? netavark.answer(call)
                    : answer(call, () -> runWithFile(call));
        } catch (CniException e) {
            return error(CniCall.VERSIONS.getLast(), e);
        }
    }

    /// Returns the plugin's output; empty if there is none.
    private interface Work {
        String run() throws CniException, IOException;
    }

    private CniResponse answer(CniCall call) {
        return answer(call, () -> run(call.command(), call));
    }

    /// Answers with the isolated subnet that the call selects; empty for the default network.
    private CniResponse select(CniCall call) {
        return answer(
                call,
                () -> {
                    ContainerNetwork network =
                            network(Code.TRY_LATER).options(call, Code.TRY_LATER).network();
                    return network.isCommon() ? "" : network.toString();
                });
    }

    private String runWithFile(CniCall call) throws CniException, IOException {
        Command command = call.command();
        if (command == Command.ADD) {
            configurations.checkKeys(call.network());
        }
        return run(command, call);
    }

    private static CniResponse answer(CniCall call, Work work) {
        try {
            return new CniResponse(true, work.run());
        } catch (CniException e) {
            return error(call.version(), e);
        } catch (IOException e) {
            String hint = "see `warren status` and the agent's log";
            String message = String.valueOf(e.getMessage());
            return error(call.version(), new CniException(Code.INPUT_OUTPUT, message, hint));
        }
    }

    /// Returns the plugin's output; empty if there is none.
    private String run(Command command, CniCall call) throws CniException, IOException {
        switch (command) {
            case ADD -> {
                return network(Code.TRY_LATER).add(call).toString();
            }
            case DEL -> delete(call);
            case CHECK -> network(Code.UNKNOWN_CONTAINER).check(call);
            case STATUS -> network(Code.UNAVAILABLE).status(call);
            case GC -> network(Code.TRY_LATER).collectGarbage(call);
        }
        return "";
    }

    private CniNetwork network(Code otherwise) throws CniException {
        try {
            return source.network();
        } catch (RefusedException e) {
            throw new CniException(otherwise, e.problem());
        }
    }

    private void delete(CniCall call) {
        try {
            source.network().delete(call);
        } catch (RefusedException _) {
            // A host outside a cluster has no containers. A node that cannot run now removes its
            // containers once it runs again and their namespaces are gone.
        }
    }

    private static CniResponse error(String version, CniException e) {
        String message = UserText.shorten(e.message());
        LOG.log(Level.WARNING, "CNI call refused code={0} reason={1}", e.code(), message);
        ObjectNode error = JsonMapper.shared().createObjectNode();
        error.put("cniVersion", version).put("code", e.code().number).put("msg", message);
        String details = e.details();
        if (details != null) {
            error.put("details", UserText.shorten(details));
        }
        return new CniResponse(false, error.toString());
    }
}
