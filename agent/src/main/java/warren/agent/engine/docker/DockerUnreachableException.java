// SPDX-License-Identifier: Apache-2.0
package warren.agent.engine.docker;

import warren.control.Diagnosis;
import warren.control.RefusedException;

/// Docker has not accepted a connection, or has closed it without an answer, as while it shuts
/// down. Such a failure says nothing about the request.
final class DockerUnreachableException extends RefusedException {
    private static final long serialVersionUID = 1;

    DockerUnreachableException(Diagnosis problem, Exception cause) {
        super(problem, false, cause);
    }
}
