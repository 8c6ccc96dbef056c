using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Converts the results of a web page's calls into <c>Literal</c> values, which the page's JavaScript receives as JSON.</summary>
internal static class CallResults
{
    public static Literal Null => ItemJson.Null;

    public static Literal OrNull(Literal? value) => value ?? Null;

    public static Literal Of(ContentHash hash) => hash.ToString();

    public static Literal OrNull(ContentHash? hash) => hash is { } value ? Of(value) : Null;

    public static Literal OrNull(string? text) => text is null ? Null : text;

    public static Literal List(IEnumerable<Literal> items) => new Literal.Array([.. items]);

    public static Literal Texts(IEnumerable<string> items) => List(items.Select(item => (Literal)item));

    public static Literal Version(Position version) => List(version.Select(Of));

    public static Literal Candidate(ConflictCandidate candidate) => Literal.Map.Of(
        ("entry", Of(candidate.Entry)), ("author", OrNull(candidate.Author)), ("value", OrNull(candidate.Value)), ("child", OrNull(candidate.Child)));

    public static Literal Conflict(Conflict conflict) => Literal.Map.Of(
        ("subject", conflict.Subject), ("path", List(conflict.Path.Select(Of))), ("candidates", List(conflict.Candidates.Select(Candidate))),
        ("hint", OrNull(conflict.Hint)));

    public static async Task<Literal> DoneAsync(Task done)
    {
        await done.ConfigureAwait(false);
        return Null;
    }

    public static async Task<Literal> EntryAsync(Task<ContentHash> entry) => Of(await entry.ConfigureAwait(false));
}
