using Hhs.Actors.Collections;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Peer.Calls;

/// <summary>Converts the results of calls into literals, which the page reads as JSON.</summary>
internal static class Told
{
    public static Literal Nothing => ItemJson.Null;

    public static Literal OrNothing(Literal? value) => value ?? Nothing;

    public static Literal Of(ContentHash hash) => hash.ToString();

    public static Literal OrNothing(ContentHash? hash) => hash is { } given ? Of(given) : Nothing;

    public static Literal OrNothing(string? text) => text is null ? Nothing : text;

    public static Literal List(IEnumerable<Literal> items) => new Literal.Array([.. items]);

    public static Literal Texts(IEnumerable<string> items) => List(items.Select(item => (Literal)item));

    public static Literal Version(Position version) => List(version.Select(Of));

    public static Literal Candidate(ConflictCandidate candidate) => Literal.Map.Of(
        ("entry", Of(candidate.Entry)), ("author", OrNothing(candidate.Author)), ("value", OrNothing(candidate.Value)), ("child", OrNothing(candidate.Child)));

    public static Literal Conflict(Conflict conflict) => Literal.Map.Of(
        ("subject", conflict.Subject), ("path", List(conflict.Path.Select(Of))), ("candidates", List(conflict.Candidates.Select(Candidate))),
        ("hint", OrNothing(conflict.Hint)));

    public static async Task<Literal> DoneAsync(Task done)
    {
        await done.ConfigureAwait(false);
        return Nothing;
    }

    public static async Task<Literal> EntryAsync(Task<ContentHash> entry) => Of(await entry.ConfigureAwait(false));
}
