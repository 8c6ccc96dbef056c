using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Objects;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Defines a served space: a space that an app's server hosts for its logged-in users.</summary>
/// <remarks>
/// The server is the only creator, and the seal authority. Users with the write permission can write transactions and nothing else.
/// The permissions are in the space's own log. Source: docs/protocol/spaces.md#served-spaces.
/// </remarks>
internal static class ServedSpace
{
    /// <summary>Builds the create payload.</summary>
    public static Literal.Map Create(string seed, PublicKey server) => SpacePayloads.Create(new()
    {
        Seed = seed,
        Creators = [server],
        Capabilities = new Dictionary<string, IReadOnlyList<string>> { [WritePermission] = [] },
        Requires = new Dictionary<string, string> { ["transact"] = WritePermission, ["member"] = ServerPermission, ["op"] = ServerPermission },
    });

    /// <summary>Returns true if the create payload comes from <see cref="Create"/>.</summary>
    public static bool IsServed(SpaceCreate create) => create.Requires.GetValueOrDefault("member") == ServerPermission;

    /// <summary>Returns true if the object is a served space, and the key belongs to its server.</summary>
    public static bool IsServedBy(ReplicatedObject? target, KeyId key, [NotNullWhen(true)] out ReplicatedSpace? space)
    {
        space = target as ReplicatedSpace;
        return space is not null && IsServed(space.Create) && space.Create.SealAuthority == key.ToString();
    }

    /// <summary>Returns the command that adds a member with an id that depends only on the space, the name and the type.</summary>
    /// <remarks>So two instances, or a server before and after a restore, add the same member and not two members with one name.</remarks>
    public static IObjectCommand AddMember(ContentHash space, string name, Literal.Map create) =>
        new ObjectMessages.At(Position.Of([space]), new ObjectMessages.Marked("", new SpaceMessages.Write(SpacePayloads.Member(name, create))));

    /// <summary>Explains a transaction that was once in the local log, if the server has rejected it since. Otherwise returns null.</summary>
    public static Explanation? ExplainIfRejected(ReplicatedSpace space, ContentHash transaction)
    {
        if (!IsServed(space.Create) || space.Scope.Log.Contains(space.CurrentEntryOf(transaction))) return null;
        var reason = new SettledReason.Inapplicable(0, new(RejectCode.Declined, "the server has rejected the transaction"));
        return new(transaction, "transact", "", new(Fate.Void, reason), IsFinal: true);
    }

    /// <summary>The kind of collection in login messages.</summary>
    public const string Kind = "space";

    public const string OnlyTransactions = "a space of the server takes only transactions from its users";

    private const string WritePermission = "write";

    // This permission is never created, so only the creator holds it.
    private const string ServerPermission = "hhs-login-server";
}
