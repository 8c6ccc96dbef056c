using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Parts;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>The partial sync options of <c>hhs join</c>: <c>--part</c>, <c>--state-first</c> and <c>--trust</c>.</summary>
/// <param name="requested">The requested partial copy, or null if none was requested.</param>
/// <param name="trustedKeys">The keys whose signed snapshots are trusted.</param>
/// <param name="needsPartialCopy">Whether an option was given that applies only to partial copies.</param>
internal sealed class PartialCopyRequest(PartTerms? requested, IReadOnlyList<KeyId> trustedKeys, bool needsPartialCopy)
{
    private static readonly Option<string[]> Part = Options.Repeated("--part", "PART",
        "Partial sync: keep only this part; repeat for more. "
        + "Parts: 'last 100', 'first 100', 'items a..f', 'item KEY', 'fields a..f', 'field NAME', 'element VALUE', 'hashes 00..7f'. "
        + "'all' is everything but the history");

    private static readonly Option<string[]> Trust = Options.Repeated("--trust", "KEYID",
        "Trust snapshots signed by this key; repeat for more. The keys in --peer and in the invitation are trusted, too");

    private static readonly Option<bool> StateFirst = new("--state-first")
    {
        Description = "Start from a snapshot signed by a trusted key, so the object is usable at once. Its history follows, and is checked",
    };

    public static void AddTo(Command command)
    {
        command.Options.Add(StateFirst);
        command.Options.Add(Part);
        command.Options.Add(Trust);
    }

    /// <summary>
    /// Returns which part of the object to sync and which keys to trust, or null for a full copy.
    /// If the command names no part, an existing partial copy keeps its current part. It also gains the command's trusted keys.
    /// </summary>
    public PartTerms? Of(IJournal journal, ContentHash id)
    {
        if (requested is not null) return requested;
        if (new StoredPart(journal, id).Terms is { } existing) return existing with { Trusted = [.. existing.Trusted.Union(trustedKeys)] };
        return needsPartialCopy ? throw TrustWithoutPartError : null;
    }

    /// <summary>Reads and validates the options.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="named">The peers from the options or the invitation. Their keys are trusted.</param>
    /// <param name="type">The object's type from the invitation, or empty if the type is unknown.</param>
    /// <param name="hasStore">Whether a store exists, which may already contain a partial copy.</param>
    public static PartialCopyRequest Of(ParseResult parsed, IEnumerable<PeerAddress> named, string type, bool hasStore)
    {
        string[] parts = parsed.GetValue(Part)!, trusted = parsed.GetValue(Trust)!;
        bool isStateFirst = parsed.GetValue(StateFirst);
        if (isStateFirst && parts.Length > 0)
            throw CommandException.BadInput("--state-first is for a full copy, and --part for a partial one: give only one");
        if (isStateFirst) parts = [PartSelection.All.Text];
        KeyId[] trustedKeys = [.. trusted.Select(Keys.ParseId).Concat(named.Select(peer => new KeyId(peer.KeyId))).Distinct()];
        if (parts.Length == 0)
        {
            if (trusted.Length > 0 && !hasStore) throw TrustWithoutPartError;
            return new(null, trustedKeys, needsPartialCopy: trusted.Length > 0);
        }
        if (type == GroupType.Id) throw NotForGroups.Part.Error;
        var terms = new PartTerms([.. parts.Select(Selection).Distinct()], trustedKeys) { ThenWhole = isStateFirst };
        if (type.Length > 0 && terms.CheckType(type) is { } reason) throw new CommandException(ExitCode.Refused, reason);
        return new(terms, trustedKeys, true);
    }

    private static PartSelection Selection(string part) =>
        PartSelection.TryParse(part, out var selection, out string why) ? selection : throw CommandException.BadInput($"--part {why}");

    private static CommandException TrustWithoutPartError =>
        CommandException.BadInput("--trust is for --part and --state-first: a full copy checks every change itself, and needs no trusted key");
}
