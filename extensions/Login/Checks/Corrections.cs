using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Marks the entries with which a restored server makes each saved write count once. Source: docs/protocol/checks.md#a-lost-receipt.</summary>
internal static class Corrections
{
    /// <summary>The nonce of a correction that belongs to no single write.</summary>
    public static string Nonce { get; } = new Stamp(Time: 0, Mark, Name: null).ToNonce();

    /// <summary>Returns the nonce of a correction that applies an ignored write again. It has that write's id, time and author name.</summary>
    public static string NonceFor(ReplicatedObject target, int ignored) =>
        (Stamp.Read(WriteIds.NonceFor(target, ignored))!.Value with { Mark = Mark }).ToNonce();

    public static bool IsCorrection(ReplicatedObject target, int entry)
    {
        // The log's index has the author of most entries, which saves reading the payload.
        if (KeyId.TryParse((target as GuardedObject)?.AuthorOf(entry) ?? "", out var indexed) && !target.IsAdministeredBy(indexed)) return false;
        var payload = target.Scope.PayloadOf(entry);
        if (Stamp.In(payload)?.Mark != Mark) return false;
        return KeyId.TryParse(payload.Text(SignedPayload.Author) ?? "", out var author) && target.IsAdministeredBy(author);
    }

    private const string Mark = "restored";
}
