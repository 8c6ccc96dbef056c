using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Space;

namespace Hhs.Node.Commands.Spaces;

/// <summary>Contradiction of the seal authority of a space with itself, as the commands that say what is final tell it.</summary>
internal sealed record Contradiction(string SealAuthority, IReadOnlyList<ContentHash> Seals)
{
    /// <summary>For a person: what it means, and what to do.</summary>
    public string Text => $"NOT FINAL: {SpaceText.Contradiction(SealAuthority, Seals)}";

    /// <summary>For a script.</summary>
    public JsonObject Json => new()
    {
        ["sealAuthority"] = SealAuthority,
        ["seals"] = JsonLine.Array(Seals, seal => seal.ToString()),
        ["says"] = SpaceText.Contradiction(SealAuthority, Seals),
    };

    /// <summary>Looks for one; null in the ordinary case.</summary>
    public static async Task<Contradiction?> FindAsync(ObjectHandle space, Position? at = null) =>
        await space.AskAsync<IReadOnlyList<ContentHash>>(new SpaceMessages.ContradictingSeals(), at) is { Count: > 0 } seals
            ? new((await space.AskAsync<SpaceCreate>(new SpaceMessages.GetCreate())).SealAuthority!, seals) : null;
}
