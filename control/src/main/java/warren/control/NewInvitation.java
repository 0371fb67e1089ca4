// SPDX-License-Identifier: Apache-2.0
package warren.control;

/// The only response that contains an invitation's text.
///
/// @param invitation the secret text for `warren join`
/// @param expires in RFC 3339 format, UTC
public record NewInvitation(String invitation, String id, String expires, int uses)
        implements Message {
    @Override
    public String toString() {
        return "NewInvitation[invitation=(redacted), id=" + id + "]";
    }
}
