using System.Globalization;

namespace Hhs.Cluster.Placement;

/// <summary>Properties that all nodes of a cluster must share. They are exchanged as one line of text that every version can read.</summary>
/// <param name="KeyId">The key id of the node's identity.</param>
/// <param name="Store">The random name that the store received when a cluster first used it.</param>
/// <param name="Shards">The value of <c>hhs.cluster.number-of-shards</c>.</param>
/// <param name="Messages">The version of the messages between nodes. See <see cref="MessagesVersion"/>.</param>
internal sealed record NodeCompatibility(string KeyId, string Store, int Shards, int Messages)
{
    /// <summary>Increase this version with every change to the messages between nodes that an older node cannot read.</summary>
    public const int MessagesVersion = 10;

    /// <summary>Describes the first difference from another node. Returns null if the nodes are compatible.</summary>
    /// <param name="other">The result of the other node's <see cref="ToString"/>.</param>
    public string? DifferenceFrom(string other)
    {
        string[] ours = ToString().Split(' '), theirs = other.Split(' ');
        if (theirs.Length < ours.Length || theirs[0] != ours[0])
            return $"it runs an incompatible version (it says '{(other.Length > ExcerptMax ? other[..ExcerptMax] : other)}')";
        for (int i = 1; i < ours.Length; i++)
            if (ours[i] != theirs[i]) return $"the {PropertyLabels[i - 1]} here is {ours[i]}, there {theirs[i]}";
        return null;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"hhs-kin-1 {KeyId} {Store} {Shards} {Messages}");

    private const int ExcerptMax = 100;
    private static readonly string[] PropertyLabels =
        ["identity (key id)", "store", "number of shards (hhs.cluster.number-of-shards)", "version of the messages between nodes"];
}
