using System.Globalization;

namespace Hhs.Cluster;

/// <summary>Properties that all nodes of a cluster must share. They are exchanged as one line of text that every version can read.</summary>
/// <param name="KeyId">The key id of the node's identity.</param>
/// <param name="Store">The random name that the store received when a cluster first used it.</param>
/// <param name="Shards">The value of <c>hhs.cluster.number-of-shards</c>.</param>
/// <param name="Messages">The version of the messages between nodes. See <see cref="MessagesVersion"/>.</param>
internal sealed record NodeCompatibility(string KeyId, string Store, int Shards, int Messages)
{
    /// <summary>Increase this version with every change to the messages between nodes that an older node cannot read.</summary>
    /// <remarks>Releases with the same version run in one cluster, so it upgrades node by node. Another version needs a stop of all nodes.</remarks>
    public const int MessagesVersion = 12;

    /// <summary>The role of the members that hold objects, or null for all members.</summary>
    public string? Role { get; init; }

    public string Region { get; init; } = "objects";

    /// <summary>Returns true if another node has both its own role and its own store. It then belongs to another app in the same Akka cluster.</summary>
    public bool IsUnrelatedTo(string other) =>
        Role is not null && RoleOf(other) is { } role && role != Role && other.Split(' ').ElementAtOrDefault(StoreIndex) != Store;

    /// <summary>Describes the first difference from another node. Returns null if the nodes are compatible.</summary>
    /// <param name="other">The result of the other node's <see cref="ToString"/>.</param>
    public string? DifferenceFrom(string other)
    {
        string[] ours = ToString().Split(' '), theirs = other.Split(' ');
        if (theirs.Length <= PropertyLabels.Length || theirs[0] != ours[0])
            return $"it runs an incompatible version (it says '{(other.Length > ExcerptMax ? other[..ExcerptMax] : other)}')";
        for (int i = 1; i <= PropertyLabels.Length; i++)
            if (ours[i] != theirs[i]) return $"the {PropertyLabels[i - 1]} here is {ours[i]}, there {theirs[i]}";
        // With another role or region, each node would get its own coordinator, and both would load the same objects.
        if (RoleOf(other) != Role) return $"the role (hhs.cluster.role) here is '{Role}', there '{RoleOf(other)}'";
        string? region = FieldOf(other, RegionField);
        return region == Region ? null : $"the region (hhs.cluster.region-name) here is '{Region}', there '{region}'";
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"hhs-kin-1 {KeyId} {Store} {Shards} {Messages} {RoleField}{Uri.EscapeDataString(Role ?? "")} {RegionField}{Uri.EscapeDataString(Region)}");

    private static string? RoleOf(string other) => FieldOf(other, RoleField) is { Length: > 0 } role ? role : null;

    private static string? FieldOf(string text, string name)
    {
        string? found = Array.Find(text.Split(' '), field => field.StartsWith(name, StringComparison.Ordinal));
        return found is null ? null : Uri.UnescapeDataString(found[name.Length..]);
    }

    private const string RoleField = "role=", RegionField = "region=";
    private const int ExcerptMax = 100, StoreIndex = 2;
    private static readonly string[] PropertyLabels =
        ["identity (key id)", "store", "number of shards (hhs.cluster.number-of-shards)", "version of the messages between nodes"];
}
