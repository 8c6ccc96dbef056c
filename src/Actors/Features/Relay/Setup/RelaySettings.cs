using Hhs.Protocols.Doors;
using Hhs.Protocols.Relay;

namespace Hhs.Actors.Relay;

/// <summary>Settings of a relay, which hosts the objects that peers request. HOCON: <c>hhs.relay</c>.</summary>
public sealed record RelaySettings
{
    /// <summary>Whether this node hosts objects for its peers.</summary>
    public bool Enabled { get; init; }

    /// <summary>
    /// Whether this node acts as a blind relay, which forwards connections to nodes that cannot be dialled directly. A hosting relay always does this too.
    /// </summary>
    public bool Blind { get; init; }

    /// <summary>The limits of the blind relay.</summary>
    public DoorSettings Doors { get; init; } = new();

    /// <summary>
    /// The key ids that may have objects hosted, sync hosted objects, and receive connections through the blind relay. An empty list allows every key.
    /// </summary>
    public IReadOnlyList<KeyId> Allow { get; init; } = [];

    /// <summary>
    /// Whether any peer that knows a hosted object's id may sync it, even if <see cref="Allow"/> restricts which keys may have objects hosted.
    /// Without this setting and without <see cref="Allow"/>, the relay sends no Rdb database to anybody.
    /// </summary>
    public bool ServeAll { get; init; }

    /// <summary>Whether the relay stores only admitted groups, and the attachments and a few small objects of their members.</summary>
    /// <remarks>
    /// <see cref="Node.NodePeers.AdmitGroupsOfAsync"/> admits groups. So does the first start with this setting, for all that the relay has stored until then.
    /// An owner may upgrade an admitted space with rules to a group. A device with a further key in such a space uploads attachments only after that.
    /// An expired object stays admitted, so its members can upload it again. The members of objects from the relay's own folder do not count.
    /// When connections run short, the oldest connection of a stranger is closed.
    /// A cluster refuses the setting. Source: docs/operations/relays.md#only-your-groups.
    /// </remarks>
    public bool MembersOnly { get; init; }

    /// <summary>True if only the keys in <see cref="Allow"/> may sync hosted objects.</summary>
    internal bool IsPrivate => Allow.Count > 0 && !ServeAll;

    /// <summary>The maximum number of objects that are fetched concurrently. Further requests wait in a queue.</summary>
    public int FetchesMax { get; init; } = 256;

    /// <summary>The maximum number of objects that are fetched concurrently for one key id.</summary>
    public int FetchesPerKeyMax { get; init; } = 16;

    /// <summary>The interval at which the relay checks for expired objects to drop.</summary>
    public TimeSpan SweepEvery { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The storage quotas and the retention period of hosted objects.</summary>
    public RelayQuotaSettings Quotas { get; init; } = new();

    /// <summary>The notifications of groups' members.</summary>
    public PushSettings Push { get; init; } = new();
}
