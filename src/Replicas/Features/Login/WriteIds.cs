using System.Globalization;
using Hhs.Model.Types.Authority;

namespace Hhs.Replicas;

/// <summary>Gives a write an id that all its replays share: the beginning of the hash of its first entry. A replay carries the id in its nonce.</summary>
/// <remarks>
/// The server and a restored backup of a device recognize by the id that a write has been replayed before.
/// The id also keeps a replay from getting the hash of a refused entry, when two equal writes were made within one millisecond.
/// </remarks>
internal static class WriteIds
{
    /// <summary>Returns the id of an entry in the log. The parts of a transaction have that of the first.</summary>
    public static string Of(ReplicatedObject source, int entry)
    {
        var payload = source.Scope.PayloadOf(entry);
        return InReplay(payload) ?? Of(payload, source.Scope.Log.HashOf(TransactionPart.FirstOf(source.Scope, entry, payload)));
    }

    public static string Of(Literal.Map payload, ContentHash entry) => InReplay(payload) ?? Marker + entry.ToString()[..HashUnits];

    /// <summary>Returns the id that an app sees, which all revisions share. A malformed id from a modified client counts as none.</summary>
    public static string ForApp(Literal.Map payload, ContentHash entry)
    {
        string id = WithoutRevision(Of(payload, entry))[1..];
        return id.Length == HashUnits && !id.AsSpan().ContainsAnyExceptInRange('!', '~') ? id : entry.ToString()[..HashUnits];
    }

    /// <summary>Returns the id that a replay carries, or null for the first entry of a write.</summary>
    public static string? InReplay(Literal.Map payload) => Stamp.In(payload)?.Prefix is [Marker, ..] id ? id : null;

    /// <summary>Returns true if an entry repeats a write. It reads nothing from the log.</summary>
    public static bool IsReplay(Entry entry) => entry.Payload is Literal.Map payload && InReplay(payload) is not null;

    /// <summary>Returns true if a replay replaces a value that its author has not seen. The mark is a blank before the stamp's name.</summary>
    public static bool HasUnseenMark(Literal.Map payload) =>
        InReplay(payload) is not null && payload.Text(GuardedObject.Nonce)?.Split('~', 2) is [_, [' ', ..]];

    /// <summary>Returns the nonce of a replay with that mark. Every reader of names drops the blank.</summary>
    public static string WithUnseenMark(string nonce)
    {
        var stamp = Stamp.Read(nonce)!.Value;
        return (stamp with { Name = $" {stamp.Name}" }).ToNonce();
    }

    /// <summary>Returns true if a restored server has signed an entry in place of a user's write: as a correction, or in a returned generation.</summary>
    public static bool IsServerReplay(ReplicatedObject source, int entry)
    {
        if (source is not GuardedObject guarded || !KeyId.TryParse(guarded.AuthorOf(entry) ?? "", out var author)) return false;
        return source.IsAdministeredBy(author) && InReplay(source.Scope.PayloadOf(entry)) is not null;
    }

    /// <summary>Returns the id of a transaction in a space, which is the whole hash of its first entry.</summary>
    public static string OfTransaction(Literal.Map payload, ContentHash entry) => $"{SpacePayloads.OriginalOf(payload) ?? entry}";

    /// <summary>Returns the nonce for the replay of an entry, with the entry's time and author name.</summary>
    public static string NonceFor(ReplicatedObject source, int entry)
    {
        var stamp = Stamp.In(source.Scope.PayloadOf(entry)) ?? new(Time: 0, Mark: "replayed", Name: null);
        return (stamp with { Prefix = Of(source, entry) }).ToNonce();
    }

    /// <summary>Returns the nonce of a replay with another revision of its id. The server takes that for a new write, and the device for the same.</summary>
    public static string WithNextRevision(string nonce)
    {
        var stamp = Stamp.Read(nonce)!.Value;
        string id = WithoutRevision(stamp.Prefix!);
        int revision = int.TryParse(stamp.Prefix.AsSpan(id.Length), CultureInfo.InvariantCulture, out int last) ? last + 1 : 1;
        return (stamp with { Prefix = id + revision.ToString(CultureInfo.InvariantCulture) }).ToNonce();
    }

    /// <summary>Returns the part of an id that all revisions of a write share.</summary>
    public static string WithoutRevision(string id) => id[..Math.Min(id.Length, 1 + HashUnits)];

    private const char Marker = '^';
    private const int HashUnits = 10;
}
