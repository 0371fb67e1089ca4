// SPDX-License-Identifier: Apache-2.0
package warren.control;

import static warren.control.Route.Body.NONE;
import static warren.control.Route.Body.array;
import static warren.control.Route.Body.object;
import static warren.control.Route.Body.outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import warren.control.Route.Body;
import warren.control.Route.Empty;

/// Every JSON route of the agent's API; `docs/reference/api.md` describes them. An agent knows this
/// list before it runs a node, so it can tell a premature request from an unknown route.
public final class Routes {
    private static final Duration QUICK = Duration.ofSeconds(20);

    /// Requests that change the node may have to wait until the tunnel's process has started.
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    /// A join tries every endpoint of the token in turn, at most 10 s each. It then waits up to 90
    /// s for a busy member, in each of its two exchanges.
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(5);

    /// The kernel needs tens of milliseconds for each container's link, and more on a busy host.
    private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(10);

    /// A failed connection is tried twice, and each test waits longer on a slow path.
    private static final Duration WHY_TIMEOUT = Duration.ofMinutes(2);

    private static final List<Route<?, ?>> ALL = new ArrayList<>();

    public static final Route<InitRequest, Membership> INIT =
            post("/v1/init", object(InitRequest.class), object(Membership.class), CHANGE_TIMEOUT);
    public static final Route<JoinRequest, Outcome<Membership>> JOIN =
            post("/v1/join", object(JoinRequest.class), outcome(Membership.class), JOIN_TIMEOUT);
    public static final Route<JoinRequest, Outcome<Membership>> JOIN_EPHEMERAL =
            post(
                    "/v1/join/ephemeral",
                    object(JoinRequest.class),
                    outcome(Membership.class),
                    JOIN_TIMEOUT);
    public static final Route<SecretInitRequest, Outcome<Membership>> INIT_WITH_SECRET =
            post(
                    "/v1/init/secret",
                    object(SecretInitRequest.class),
                    outcome(Membership.class),
                    CHANGE_TIMEOUT);

    /// The same as [#INIT_WITH_SECRET]. Version 0.3.0, which would not rotate the secret, lacks it.
    public static final Route<SecretInitRequest, Outcome<Membership>> INIT_WITH_EXPIRING_SECRET =
            post(
                    "/v1/init/secret/expiring",
                    object(SecretInitRequest.class),
                    outcome(Membership.class),
                    CHANGE_TIMEOUT);

    public static final Route<JoinRequest, Outcome<Membership>> JOIN_WITH_SECRET =
            post(
                    "/v1/join/secret",
                    object(JoinRequest.class),
                    outcome(Membership.class),
                    JOIN_TIMEOUT);
    public static final Route<LeaveRequest, Outcome<Membership>> LEAVE =
            post("/v1/leave", object(LeaveRequest.class), outcome(Membership.class), LEAVE_TIMEOUT);

    public static final Route<Empty, Token> TOKEN = get("/v1/token", object(Token.class), QUICK);
    public static final Route<Empty, List<InvitationStatus>> INVITATIONS =
            get("/v1/invitations", array(InvitationStatus.class), QUICK);
    public static final Route<InviteRequest, NewInvitation> CREATE_INVITATION =
            post(
                    "/v1/invitations/create",
                    object(InviteRequest.class),
                    object(NewInvitation.class),
                    QUICK);
    public static final Route<DialRequest, NewInvitation> CREATE_DIALED_INVITATION =
            post(
                    "/v1/invitations/dial",
                    object(DialRequest.class),
                    object(NewInvitation.class),
                    QUICK);
    public static final Route<WorkerInviteRequest, NewInvitation> CREATE_WORKER_INVITATION =
            post(
                    "/v1/invitations/worker",
                    object(WorkerInviteRequest.class),
                    object(NewInvitation.class),
                    QUICK);
    public static final Route<Empty, List<DialStatus>> INVITATION_DIALS =
            get("/v1/invitations/dial", array(DialStatus.class), QUICK);
    public static final Route<RevokeRequest, InvitationStatus> REVOKE_INVITATION =
            post(
                    "/v1/invitations/revoke",
                    object(RevokeRequest.class),
                    object(InvitationStatus.class),
                    QUICK);

    public static final Route<NodeRequest, CancellationReport> CANCELLED_INVITATIONS =
            post(
                    "/v1/invitations/cancelled",
                    object(NodeRequest.class),
                    object(CancellationReport.class),
                    QUICK);

    public static final Route<Empty, SecretStatus> SECRET =
            get("/v1/secret", object(SecretStatus.class), QUICK);
    public static final Route<Empty, SecretFileStatus> SECRET_FILE =
            get("/v1/secret/file", object(SecretFileStatus.class), QUICK);
    public static final Route<Empty, List<LaggingNode>> LAGGING_NODES =
            get("/v1/secret/lagging", array(LaggingNode.class), QUICK);
    public static final Route<Empty, SecretStatus> ROTATE_SECRET =
            post("/v1/secret/rotate", NONE, object(SecretStatus.class), CHANGE_TIMEOUT);
    public static final Route<NodeRequest, NodeRef> EVICT =
            post("/v1/evict", object(NodeRequest.class), object(NodeRef.class), CHANGE_TIMEOUT);
    public static final Route<NodeRequest, NodeRef> FIND_TO_EVICT =
            post(
                    "/v1/evict/find",
                    object(NodeRequest.class),
                    object(NodeRef.class),
                    CHANGE_TIMEOUT);
    public static final Route<NodeRequest, NodeRef> FORCE_EVICT =
            post(
                    "/v1/evict/force",
                    object(NodeRequest.class),
                    object(NodeRef.class),
                    CHANGE_TIMEOUT);
    public static final Route<NodeRequest, Outcome<NodeRef>> FORGET =
            post("/v1/forget", object(NodeRequest.class), outcome(NodeRef.class), CHANGE_TIMEOUT);

    public static final Route<Empty, List<NodeRef>> FORGOTTEN_NODES =
            get("/v1/forgotten", array(NodeRef.class), QUICK);

    public static final Route<ForgetRequest, List<NodeRef>> FORGET_MANY =
            post(
                    "/v1/forget/many",
                    object(ForgetRequest.class),
                    array(NodeRef.class),
                    CHANGE_TIMEOUT);
    public static final Route<Empty, KeyStatus> KEY =
            get("/v1/key", object(KeyStatus.class), QUICK);
    public static final Route<Empty, KeyStatus> ROTATE_KEY =
            post("/v1/key/rotate", NONE, object(KeyStatus.class), CHANGE_TIMEOUT);

    public static final Route<Empty, Endpoints> ENDPOINTS =
            get("/v1/endpoints", object(Endpoints.class), QUICK);
    public static final Route<EndpointRequest, Endpoints> SET_ENDPOINTS =
            post(
                    "/v1/endpoints",
                    object(EndpointRequest.class),
                    object(Endpoints.class),
                    CHANGE_TIMEOUT);
    public static final Route<Empty, Trust> TRUST = get("/v1/trust", object(Trust.class), QUICK);
    public static final Route<TrustRequest, Trust> CHANGE_TRUST =
            post("/v1/trust", object(TrustRequest.class), object(Trust.class), CHANGE_TIMEOUT);
    public static final Route<Empty, FastPathStatus> FAST_PATH =
            get("/v1/fast-path", object(FastPathStatus.class), QUICK);
    public static final Route<Empty, WebSocketStatus> WEBSOCKET =
            get("/v1/websocket", object(WebSocketStatus.class), QUICK);

    public static final Route<Empty, BuildInfo> VERSION =
            get("/v1/version", object(BuildInfo.class), QUICK);
    public static final Route<Empty, SettingsReport> CONFIG =
            get("/v1/config", object(SettingsReport.class), QUICK);
    public static final Route<Empty, Status> STATUS =
            get("/v1/status", object(Status.class), QUICK);
    public static final Route<Empty, List<PeerStatus>> PEERS =
            get("/v1/peers", array(PeerStatus.class), QUICK);
    public static final Route<Empty, AddressReport> ADDRESSES =
            get("/v1/addresses", object(AddressReport.class), QUICK);
    public static final Route<WhyRequest, WhyResult> WHY =
            post("/v1/why", object(WhyRequest.class), object(WhyResult.class), WHY_TIMEOUT);
    public static final Route<MatrixRequest, List<MatrixRow>> MATRIX =
            post("/v1/matrix", object(MatrixRequest.class), array(MatrixRow.class), QUICK);
    public static final Route<NodeRequest, PingReport> PING =
            post("/v1/ping", object(NodeRequest.class), object(PingReport.class), QUICK);
    public static final Route<Empty, DoctorResult> DOCTOR =
            get("/v1/doctor", object(DoctorResult.class), QUICK);

    public static final Route<Empty, List<ClusterContainer>> CONTAINERS =
            get("/v1/containers", array(ClusterContainer.class), QUICK);
    public static final Route<PromoteRequest, Promotion> PROMOTE =
            post("/v1/promote", object(PromoteRequest.class), object(Promotion.class), QUICK);
    public static final Route<Empty, List<SharedContainer>> SHARED =
            get("/v1/shared", array(SharedContainer.class), QUICK);
    public static final Route<AttachRequest, Attachment> ATTACH =
            post(
                    "/v1/attach",
                    object(AttachRequest.class),
                    object(Attachment.class),
                    CHANGE_TIMEOUT);
    public static final Route<ProtectedAttachRequest, Attachment> ATTACH_PROTECTED =
            post(
                    "/v1/attach/protected",
                    object(ProtectedAttachRequest.class),
                    object(Attachment.class),
                    CHANGE_TIMEOUT);
    public static final Route<DataAttachRequest, Attachment> ATTACH_WITH_DATA =
            post(
                    "/v1/attach/data",
                    object(DataAttachRequest.class),
                    object(Attachment.class),
                    CHANGE_TIMEOUT);
    public static final Route<DetachRequest, Detachment> DETACH =
            post(
                    "/v1/detach",
                    object(DetachRequest.class),
                    object(Detachment.class),
                    CHANGE_TIMEOUT);
    public static final Route<Empty, List<ContainerRule>> RULES =
            get("/v1/rules", array(ContainerRule.class), CHANGE_TIMEOUT);

    public static final Route<Empty, Outcome<DockerNetwork>> ENABLE_DOCKER =
            post("/v1/docker/enable", NONE, outcome(DockerNetwork.class), CHANGE_TIMEOUT);
    public static final Route<Empty, Outcome<DockerNetwork>> DISABLE_DOCKER =
            post("/v1/docker/disable", NONE, outcome(DockerNetwork.class), CHANGE_TIMEOUT);
    public static final Route<Empty, Outcome<CniSetup>> ENABLE_CNI =
            post("/v1/cni/enable", NONE, outcome(CniSetup.class), CHANGE_TIMEOUT);
    public static final Route<Empty, Outcome<CniSetup>> DISABLE_CNI =
            post("/v1/cni/disable", NONE, outcome(CniSetup.class), CHANGE_TIMEOUT);

    public static final Route<Empty, NetworkReport> NETWORKS =
            get("/v1/networks", object(NetworkReport.class), QUICK);
    public static final Route<NetworkRequest, Outcome<NetworkReport>> CREATE_NETWORK =
            post(
                    "/v1/networks/create",
                    object(NetworkRequest.class),
                    outcome(NetworkReport.class),
                    CHANGE_TIMEOUT);
    public static final Route<NetworkRequest, NetworkReport> REMOVE_NETWORK =
            post(
                    "/v1/networks/remove",
                    object(NetworkRequest.class),
                    object(NetworkReport.class),
                    CHANGE_TIMEOUT);

    public static final Route<Empty, List<NetworkRule>> ACCESS =
            get("/v1/access", array(NetworkRule.class), QUICK);
    public static final Route<AccessRequest, Outcome<AccessChange>> SET_ACCESS =
            post(
                    "/v1/access/set",
                    object(AccessRequest.class),
                    outcome(AccessChange.class),
                    CHANGE_TIMEOUT);
    public static final Route<AccessRequest, AccessChange> REMOVE_ACCESS =
            post(
                    "/v1/access/remove",
                    object(AccessRequest.class),
                    object(AccessChange.class),
                    CHANGE_TIMEOUT);

    public static final Route<AccessRequest, ClientReport> RECENT_CLIENTS =
            post(
                    "/v1/access/clients",
                    object(AccessRequest.class),
                    object(ClientReport.class),
                    CHANGE_TIMEOUT);
    public static final Route<ConnectionsRequest, ConnectionReport> CONNECTIONS =
            post(
                    "/v1/connections",
                    object(ConnectionsRequest.class),
                    object(ConnectionReport.class),
                    CHANGE_TIMEOUT);
    public static final Route<Empty, EventReport> EVENTS =
            get("/v1/events", object(EventReport.class), QUICK);
    public static final Route<Empty, List<ExposedStatus>> EXPOSED =
            get("/v1/exposed", array(ExposedStatus.class), QUICK);
    public static final Route<ExposeRequest, Outcome<ExposedStatus>> ADD_EXPOSED =
            post(
                    "/v1/exposed/add",
                    object(ExposeRequest.class),
                    outcome(ExposedStatus.class),
                    CHANGE_TIMEOUT);
    public static final Route<ExposedRef, ExposedStatus> REMOVE_EXPOSED =
            post(
                    "/v1/exposed/remove",
                    object(ExposedRef.class),
                    object(ExposedStatus.class),
                    CHANGE_TIMEOUT);

    public static final Route<Empty, DeviceReport> ALL_DEVICES =
            get("/v1/devices/all", object(DeviceReport.class), QUICK);
    public static final Route<Empty, List<DeviceStatus>> DEVICES =
            get("/v1/devices", array(DeviceStatus.class), QUICK);
    public static final Route<DeviceRequest, NewDevice> ADD_DEVICE =
            post(
                    "/v1/devices/add",
                    object(DeviceRequest.class),
                    object(NewDevice.class),
                    CHANGE_TIMEOUT);
    public static final Route<LimitedDeviceRequest, NewDevice> ADD_LIMITED_DEVICE =
            post(
                    "/v1/devices/add/limited",
                    object(LimitedDeviceRequest.class),
                    object(NewDevice.class),
                    CHANGE_TIMEOUT);
    public static final Route<DeviceRef, DeviceStatus> REMOVE_DEVICE =
            post(
                    "/v1/devices/remove",
                    object(DeviceRef.class),
                    object(DeviceStatus.class),
                    CHANGE_TIMEOUT);

    // These succeed if the wanted state already holds.

    public static final Route<InitRequest, Outcome<Membership>> INIT_IF_NEEDED =
            ifNeeded(INIT, INIT.request(), Membership.class);
    public static final Route<JoinRequest, Outcome<Membership>> JOIN_IF_NEEDED =
            ifNeeded(JOIN, JOIN.request(), Membership.class);
    public static final Route<LeaveRequest, Outcome<Membership>> LEAVE_IF_NEEDED =
            ifNeeded(LEAVE, LEAVE.request(), Membership.class);
    public static final Route<ForgetRequest, Outcome<NodeList>> FORGET_IF_NEEDED =
            ifNeeded(FORGET, FORGET_MANY.request(), NodeList.class);
    public static final Route<NetworkRequest, Outcome<NetworkReport>> REMOVE_NETWORK_IF_NEEDED =
            ifNeeded(REMOVE_NETWORK, REMOVE_NETWORK.request(), NetworkReport.class);
    public static final Route<DeviceRequest, Outcome<NewDevice>> ADD_DEVICE_IF_NEEDED =
            ifNeeded(ADD_DEVICE, ADD_DEVICE.request(), NewDevice.class);
    public static final Route<DeviceRef, Outcome<DeviceStatus>> REMOVE_DEVICE_IF_NEEDED =
            ifNeeded(REMOVE_DEVICE, REMOVE_DEVICE.request(), DeviceStatus.class);

    public static final Route<LimitedDeviceRequest, Outcome<NewDevice>>
            ADD_LIMITED_DEVICE_IF_NEEDED =
                    ifNeeded(ADD_LIMITED_DEVICE, ADD_LIMITED_DEVICE.request(), NewDevice.class);
    public static final Route<AccessRequest, Outcome<AccessChange>> REMOVE_ACCESS_IF_NEEDED =
            ifNeeded(REMOVE_ACCESS, REMOVE_ACCESS.request(), AccessChange.class);
    public static final Route<ExposedRef, Outcome<ExposedStatus>> REMOVE_EXPOSED_IF_NEEDED =
            ifNeeded(REMOVE_EXPOSED, REMOVE_EXPOSED.request(), ExposedStatus.class);

    private Routes() {}

    public static List<Route<?, ?>> all() {
        return List.copyOf(ALL);
    }

    private static <R> Route<Empty, R> get(String path, Body<R> response, Duration timeout) {
        return declare(new Route<>("GET", path, NONE, response, timeout));
    }

    private static <Q, R> Route<Q, R> post(
            String path, Body<Q> request, Body<R> response, Duration timeout) {
        return declare(new Route<>("POST", path, request, response, timeout));
    }

    private static <Q, R extends Message> Route<Q, Outcome<R>> ifNeeded(
            Route<?, ?> strict, Body<Q> request, Class<R> result) {
        return post(strict.path() + "/if-needed", request, outcome(result), strict.timeout());
    }

    private static <Q, R> Route<Q, R> declare(Route<Q, R> route) {
        ALL.add(route);
        return route;
    }
}
