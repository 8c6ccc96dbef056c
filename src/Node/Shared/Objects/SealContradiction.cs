using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Space;

namespace Hhs.Node;

/// <summary>
/// A warning that a space has seals which contradict each other.
/// A seal is an entry that makes earlier transactions final, and only one key, the seal authority, may write seals.
/// Commands that report whether transactions are final print this warning.
/// </summary>
internal sealed record SealContradiction(string SealAuthority, IReadOnlyList<ContentHash> Seals)
{
    private string Advice => SpaceText.Contradiction(SealAuthority, Seals);

    /// <summary>The warning as text, which explains the consequence and what to do.</summary>
    public string Text => $"NOT FINAL: {Advice}";

    /// <summary>The warning as JSON.</summary>
    public JsonObject Json => new()
    {
        ["sealAuthority"] = SealAuthority,
        ["seals"] = JsonLine.Array(Seals, seal => seal.ToString()),
        ["says"] = Advice,
    };

    /// <summary>
    /// Returns the seals of a space that contradict each other, or null in the normal case that there are none.
    /// A seal is an entry that makes earlier transactions final.
    /// </summary>
    public static async Task<SealContradiction?> FindAsync(ObjectHandle space, Position? at = null)
    {
        if (await space.AskAsync<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals(), at) is not { Count: > 0 } seals) return null;
        return new((await space.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate())).SealAuthority!, seals);
    }
}
