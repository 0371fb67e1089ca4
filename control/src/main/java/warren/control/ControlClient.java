// SPDX-License-Identifier: Apache-2.0
package warren.control;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import warren.control.api.AgentClient;
import warren.control.api.ContainerDetail;
import warren.control.api.PeerDetail;
import warren.control.api.Routes;
import warren.control.api.RowDetail;

/// The client of the agent's API, over its Unix socket. Thread-safe: every call opens a connection
/// and closes it.
///
/// Every method throws [RefusedException] if the agent refuses or is not running; its message is
/// one line to print. It throws another [IOException] if the connection itself failed.
public final class ControlClient {
    /// Where the agent of this node listens.
    public static final Path SOCKET = Path.of("/run/warren/agent.sock");

    /// The file next to the socket that holds the agent's PID from startup on.
    public static final String LOCK = AgentClient.LOCK;

    private final AgentClient http;

    public ControlClient(Path socket) {
        this.http = new AgentClient(socket);
    }

    public static ControlClient local() {
        return new ControlClient(SOCKET);
    }

    public Membership init(InitRequest request) throws IOException {
        return http.call(Routes.INIT, request);
    }

    public Membership join(JoinRequest request) throws IOException {
        return http.call(Routes.JOIN, request).get();
    }

    public Token token() throws IOException {
        return http.call(Routes.TOKEN);
    }

    public NewInvitation invite(InviteRequest request) throws IOException {
        return http.call(Routes.CREATE_INVITATION, request).created();
    }

    public List<InvitationStatus> invitations() throws IOException {
        return http.call(Routes.INVITATIONS);
    }

    public InvitationStatus revokeInvitation(RevokeRequest request) throws IOException {
        return http.call(Routes.REVOKE_INVITATION, request);
    }

    /// Older agents respond with 404.
    public FastPathStatus fastPath() throws IOException {
        return http.call(Routes.FAST_PATH);
    }

    /// Older agents respond with 404.
    public WebSocketStatus webSocket() throws IOException {
        return http.call(Routes.WEBSOCKET);
    }

    public KeyStatus key() throws IOException {
        return http.call(Routes.KEY);
    }

    /// Starts a rotation, and returns the status of the key that it replaces.
    public KeyStatus rotateKey() throws IOException {
        return http.call(Routes.ROTATE_KEY);
    }

    public SecretStatus secret() throws IOException {
        return http.call(Routes.SECRET);
    }

    /// The unreachable members that lack the newest secret. Older agents respond with 404.
    public List<LaggingNode> laggingNodes() throws IOException {
        return http.call(Routes.LAGGING_NODES);
    }

    public SecretStatus rotate() throws IOException {
        return http.call(Routes.ROTATE_SECRET);
    }

    public NodeRef evict(NodeRequest request) throws IOException {
        return http.call(Routes.EVICT, request);
    }

    public NodeRef forget(NodeRequest request) throws IOException {
        return http.call(Routes.FORGET, request).get();
    }

    public Trust trust() throws IOException {
        return http.call(Routes.TRUST);
    }

    /// Returns the updated trusted subnets.
    public Trust trust(TrustRequest request) throws IOException {
        return http.call(Routes.CHANGE_TRUST, request);
    }

    public Endpoints endpoints() throws IOException {
        return http.call(Routes.ENDPOINTS);
    }

    public Endpoints endpoints(EndpointRequest request) throws IOException {
        return http.call(Routes.SET_ENDPOINTS, request);
    }

    /// Returns the membership that this machine had.
    public Membership leave(LeaveRequest request) throws IOException {
        return http.call(Routes.LEAVE, request).get();
    }

    public Status status() throws IOException {
        return http.call(Routes.STATUS).status();
    }

    public List<ClusterContainer> containers() throws IOException {
        return http.call(Routes.CONTAINERS).stream().map(ContainerDetail::container).toList();
    }

    public List<PeerStatus> peers() throws IOException {
        return http.call(Routes.PEERS).stream().map(PeerDetail::peer).toList();
    }

    /// Explains why a target is or is not reachable from a source.
    public Explanation why(WhyRequest request) throws IOException {
        return http.call(Routes.WHY, request).explanation();
    }

    /// Asks nodes for their paths. Those that do not answer are omitted.
    public List<MatrixRow> matrix(MatrixRequest request) throws IOException {
        return http.call(Routes.MATRIX, request).stream().map(RowDetail::row).toList();
    }

    public PingReport ping(NodeRequest request) throws IOException {
        return http.call(Routes.PING, request).report();
    }

    /// Checks this machine against the network requirements.
    public Explanation doctor() throws IOException {
        return http.call(Routes.DOCTOR).explanation();
    }

    public AddressReport addresses() throws IOException {
        return http.call(Routes.ADDRESSES);
    }

    public Attachment attach(AttachRequest request) throws IOException {
        return http.call(Routes.ATTACH, request);
    }

    /// Older agents respond with 404, and attach nothing.
    public Attachment attachProtected(ProtectedAttachRequest request) throws IOException {
        return http.call(Routes.ATTACH_PROTECTED, request);
    }

    /// The access rules of all nodes' containers. Older agents respond with 404.
    public List<ContainerRule> rules() throws IOException {
        return http.call(Routes.RULES);
    }

    public Detachment detach(DetachRequest request) throws IOException {
        return http.call(Routes.DETACH, request);
    }

    public DockerNetwork docker(boolean enabled) throws IOException {
        return http.call(enabled ? Routes.ENABLE_DOCKER : Routes.DISABLE_DOCKER).get();
    }

    public NetworkReport networks() throws IOException {
        return http.call(Routes.NETWORKS);
    }

    public NetworkReport createNetwork(NetworkRequest request) throws IOException {
        return http.call(Routes.CREATE_NETWORK, request).get();
    }

    public NetworkReport removeNetwork(NetworkRequest request) throws IOException {
        return http.call(Routes.REMOVE_NETWORK, request);
    }

    /// The devices whose gateway is this node. Older agents respond with 404.
    public List<DeviceStatus> devices() throws IOException {
        return http.call(Routes.DEVICES);
    }

    public NewDevice addDevice(DeviceRequest request) throws IOException {
        return http.call(Routes.ADD_DEVICE, request);
    }

    public DeviceStatus removeDevice(DeviceRef device) throws IOException {
        return http.call(Routes.REMOVE_DEVICE, device);
    }

    public CniSetup cni(boolean enabled) throws IOException {
        return http.call(enabled ? Routes.ENABLE_CNI : Routes.DISABLE_CNI).get().setup();
    }
}
