using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page makes on a permissions object, which records the permissions that each key holds.</summary>
internal static class PermissionCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("capabilities.enroll", call => call.ApplyAsync(new CapabilityMessages.AddIdentity(ParsePublicKey(call, "publicKey")))),
        Once("capabilities.define", call =>
            call.ApplyAsync(new CapabilityMessages.CreateCap(call.Text("capability"), call.Has("managedBy") ? call.Texts("managedBy") : []))),
        Once("capabilities.grant", call => call.ApplyAsync(new CapabilityMessages.Grant(call.Key("key"), call.Text("capability")))),
        Once("capabilities.revoke", call => call.ApplyAsync(new CapabilityMessages.RevokeKnown(call.Key("key"), call.Text("capability")))),
        Once("capabilities.grantNow", GrantNowAsync),
        Once("capabilities.revokeNow", async call =>
        {
            await (await GetPermissionsAsync(call).ConfigureAwait(false)).RevokeNowAsync(call.Key("key"), call.Text("capability")).ConfigureAwait(false);
            return ItemJson.Null;
        }),
        Idempotent("object.permissions", async call =>
            call.Describe((await (await call.GetObjectAsync().ConfigureAwait(false)).CapabilitiesAsync().ConfigureAwait(false)).Object)),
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

    // The key is a public key, or the key id of an enrolled user.
    private static async Task<Literal> GrantNowAsync(CallArguments call)
    {
        var permissions = await GetPermissionsAsync(call).ConfigureAwait(false);
        var granted = KeyId.TryParse(call.Text("key"), out var enrolled)
            ? permissions.GrantNowAsync(enrolled, call.Text("capability"))
            : permissions.GrantNowAsync(ParsePublicKey(call, "key"), call.Text("capability"));
        await granted.ConfigureAwait(false);
        return ItemJson.Null;
    }

    private static async Task<CapabilitiesHandle> GetPermissionsAsync(CallArguments call) => new(await call.GetObjectAsync().ConfigureAwait(false));

    private static PublicKey ParsePublicKey(CallArguments call, string name) =>
        PublicKey.TryDecodeBase64(call.Text(name), out var key, out var error)
            ? key
            : throw CallArguments.InvalidArgument(name, $"is not a public key: {error.Detail}");
}
