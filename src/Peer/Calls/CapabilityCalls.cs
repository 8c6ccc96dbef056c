using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for permissions objects.</summary>
internal static class CapabilityCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("capabilities.enroll", call => call.ApplyAsync(new CapabilityMessages.AddIdentity(KeyOf(call)))),
        Once("capabilities.define", call =>
            call.ApplyAsync(new CapabilityMessages.CreateCap(call.Text("capability"), call.Has("managedBy") ? call.Texts("managedBy") : []))),
        Once("capabilities.grant", call => call.ApplyAsync(new CapabilityMessages.Grant(call.Key("key"), call.Text("capability")))),
        Once("capabilities.revoke", call => call.ApplyAsync(new CapabilityMessages.RevokeKnown(call.Key("key"), call.Text("capability")))),
        Idempotent("capabilities.all", async call =>
        {
            var contents = await call.AskAsync<CapabilityContents>(new CapabilityMessages.Contents()).ConfigureAwait(false);
            var capabilities = contents.Capabilities.Select(one => (Literal)Literal.Map.Of(
                ("name", one.CapName), ("managedBy", Told.Texts(one.ManagedBy)), ("holders", Told.Texts(one.Holders))));
            return Literal.Map.Of(
                ("creators", Told.Texts(contents.Creators)),
                ("identities", Told.Texts(contents.Identities)),
                ("capabilities", Told.List(capabilities)));
        }),
    ];

    private static PublicKey KeyOf(Call call) =>
        PublicKey.TryDecodeBase64(call.Text("publicKey"), out var key, out var why) ? key : throw Call.Wrong("publicKey", $"is not a public key: {why.Detail}");
}
