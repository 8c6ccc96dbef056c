using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Node.Commands.Spaces;

/// <summary>
/// A set of contradicting seals by a space's seal authority. The commands that report whether transactions are final print it as a warning.
/// </summary>
internal sealed record SealContradiction(string SealAuthority, IReadOnlyList<ContentHash> Seals)
{
    /// <summary>The warning as text, which explains the consequence and what to do.</summary>
    public string Text => $"NOT FINAL: {SpaceText.Contradiction(SealAuthority, Seals)}";

    /// <summary>The warning as JSON.</summary>
    public JsonObject Json => new()
    {
        ["sealAuthority"] = SealAuthority,
        ["seals"] = JsonLine.Array(Seals, seal => seal.ToString()),
        ["says"] = SpaceText.Contradiction(SealAuthority, Seals),
    };

    /// <summary>Returns the contradicting seals of a space, or null in the normal case that there are none.</summary>
    public static async Task<SealContradiction?> FindAsync(ObjectHandle space, Position? at = null) =>
        await space.AskAsync<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals(), at) is { Count: > 0 } seals
            ? new((await space.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate())).SealAuthority!, seals) : null;
}
