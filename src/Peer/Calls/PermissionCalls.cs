using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Handles the calls that a web page makes on a permissions object, which records the permissions that each key holds.</summary>
internal static class PermissionCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("capabilities.enroll", call => call.ApplyAsync(new CapabilityMessages.AddIdentity(ParsePublicKey(call)))),
        Once("capabilities.define", call =>
            call.ApplyAsync(new CapabilityMessages.CreateCap(call.Text("capability"), call.Has("managedBy") ? call.Texts("managedBy") : []))),
        Once("capabilities.grant", call => call.ApplyAsync(new CapabilityMessages.Grant(call.Key("key"), call.Text("capability")))),
        Once("capabilities.revoke", call => call.ApplyAsync(new CapabilityMessages.RevokeKnown(call.Key("key"), call.Text("capability")))),
        Idempotent("capabilities.all", async call =>
        {
            var contents = await call.AskAsync<CapabilityContents>(new CapabilityMessages.Contents()).ConfigureAwait(false);
            var capabilities = contents.Capabilities.Select(capability => (Literal)Literal.Map.Of(
                ("name", capability.CapName), ("managedBy", CallResults.Texts(capability.ManagedBy)), ("holders", CallResults.Texts(capability.Holders))));
            return Literal.Map.Of(
                ("creators", CallResults.Texts(contents.Creators)),
                ("identities", CallResults.Texts(contents.Identities)),
                ("capabilities", CallResults.List(capabilities)));
        }),
    ];

    private static PublicKey ParsePublicKey(CallArguments call) =>
        PublicKey.TryDecodeBase64(call.Text("publicKey"), out var key, out var error)
            ? key
            : throw CallArguments.InvalidArgument("publicKey", $"is not a public key: {error.Detail}");
}
