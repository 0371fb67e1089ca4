// SPDX-License-Identifier: Apache-2.0
package warren.lab;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import warren.control.AddressReport;
import warren.control.AgentClient;
import warren.control.AttachRequest;
import warren.control.Attachment;
import warren.control.ClusterContainer;
import warren.control.CniSetup;
import warren.control.ContainerRule;
import warren.control.DetachRequest;
import warren.control.Detachment;
import warren.control.DeviceRef;
import warren.control.DeviceRequest;
import warren.control.DeviceStatus;
import warren.control.DockerNetwork;
import warren.control.DoctorResult;
import warren.control.EndpointRequest;
import warren.control.Endpoints;
import warren.control.FastPathStatus;
import warren.control.InitRequest;
import warren.control.InvitationStatus;
import warren.control.InviteRequest;
import warren.control.JoinRequest;
import warren.control.KeyStatus;
import warren.control.LeaveRequest;
import warren.control.Membership;
import warren.control.NetworkReport;
import warren.control.NetworkRequest;
import warren.control.NewDevice;
import warren.control.NewInvitation;
import warren.control.NodeRef;
import warren.control.NodeRequest;
import warren.control.PeerStatus;
import warren.control.PingReport;
import warren.control.ProtectedAttachRequest;
import warren.control.Routes;
import warren.control.SecretStatus;
import warren.control.Status;
import warren.control.Token;
import warren.control.Trust;
import warren.control.TrustRequest;
import warren.control.WebSocketStatus;
import warren.control.WhyRequest;
import warren.control.WhyResult;

/// The routes of an [AgentClient] as methods, so that a test can pass one as a method reference.
public final class AgentCalls {
    private final AgentClient http;

    public AgentCalls(Path socket) {
        this.http = new AgentClient(socket);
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
        return http.call(Routes.CREATE_INVITATION, request);
    }

    public List<InvitationStatus> invitations() throws IOException {
        return http.call(Routes.INVITATIONS);
    }

    public FastPathStatus fastPath() throws IOException {
        return http.call(Routes.FAST_PATH);
    }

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
        return http.call(Routes.STATUS);
    }

    public List<ClusterContainer> containers() throws IOException {
        return http.call(Routes.CONTAINERS);
    }

    public List<PeerStatus> peers() throws IOException {
        return http.call(Routes.PEERS);
    }

    /// Explains why a target is or is not reachable from a source.
    public WhyResult why(WhyRequest request) throws IOException {
        return http.call(Routes.WHY, request);
    }

    public PingReport ping(NodeRequest request) throws IOException {
        return http.call(Routes.PING, request);
    }

    /// Checks this machine against the network requirements.
    public DoctorResult doctor() throws IOException {
        return http.call(Routes.DOCTOR);
    }

    public AddressReport addresses() throws IOException {
        return http.call(Routes.ADDRESSES);
    }

    public Attachment attach(AttachRequest request) throws IOException {
        return http.call(Routes.ATTACH, request);
    }

    public Attachment attachProtected(ProtectedAttachRequest request) throws IOException {
        return http.call(Routes.ATTACH_PROTECTED, request);
    }

    /// The access rules of all nodes' containers.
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

    /// The devices whose gateway is this node.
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
        return http.call(enabled ? Routes.ENABLE_CNI : Routes.DISABLE_CNI).get();
    }
}
