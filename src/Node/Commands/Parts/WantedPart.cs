using System.CommandLine;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Parts;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Node.Output;

namespace Hhs.Node.Commands.Parts;

/// <summary>What <c>hhs join</c> is to take of an object, where that is not all of it.</summary>
/// <param name="asked">The part asked for; null where none is.</param>
/// <param name="believed">Who is believed about it.</param>
/// <param name="isAboutPart">Whether it makes no sense for a whole object.</param>
internal sealed class WantedPart(PartTerms? asked, IReadOnlyList<KeyId> believed, bool isAboutPart)
{
    private static readonly Option<string[]> Part = new("--part") { Description = "Partial sync: keep only this part; repeat for more. Parts: 'last 100', 'first 100', 'items a..f', 'item KEY', 'fields a..f', 'field NAME', 'element VALUE', 'hashes 00..7f', or 'all' without the history", HelpName = "PART", DefaultValueFactory = _ => [] };

    private static readonly Option<string[]> Trust = new("--trust") { Description = "Trust snapshots signed by this key; repeat for more. The keys in --peer and in the invitation are trusted, too", HelpName = "KEYID", DefaultValueFactory = _ => [] };

    private static readonly Option<bool> StateFirst = new("--state-first") { Description = "Start from a snapshot signed by a trusted key, so the object is usable at once. Its history follows, and is checked" };

    public static void AddTo(Command command)
    {
        command.Options.Add(StateFirst);
        command.Options.Add(Part);
        command.Options.Add(Trust);
    }

    /// <summary>What to take: the part asked for, or else the one that is here, which those who are named now can keep up, too. Null for the whole object.</summary>
    public PartTerms? Of(IJournal journal, ContentHash id) =>
        asked ?? (new StoredPart(journal, id).Terms is { } held ? held with { Trusted = [.. held.Trusted.Union(believed)] } : isAboutPart ? throw TrustsForNothing : null);

    /// <summary>Reads the options.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="named">Peers that somebody has named with their keys.</param>
    /// <param name="type">The object's type as an invitation says it; empty where nobody does.</param>
    /// <param name="hasStore">Whether a part can be here already.</param>
    public static WantedPart Of(ParseResult parsed, IEnumerable<PeerAddress> named, string type, bool hasStore)
    {
        string[] parts = parsed.GetValue(Part)!, trusted = parsed.GetValue(Trust)!;
        bool isStateFirst = parsed.GetValue(StateFirst);
        if (isStateFirst && parts.Length > 0)
            throw CommandException.BadInput("--state-first is for a full copy, and --part for a partial one: give only one");
        if (isStateFirst) parts = [PartSelection.All.Text];
        KeyId[] believed = [.. trusted.Select(Keys.ParseId).Concat(named.Select(peer => new KeyId(peer.KeyId))).Distinct()];
        if (parts.Length == 0) return trusted.Length == 0 || hasStore ? new(null, believed, trusted.Length > 0) : throw TrustsForNothing;
        var terms = new PartTerms(
            [.. parts.Select(part => PartSelection.TryParse(part, out var selection, out string why) ? selection : throw CommandException.BadInput($"--part {why}")).Distinct()], believed) { ThenWhole = isStateFirst };
        if (type.Length > 0 && terms.WhyNotOf(type) is { } unfit) throw new CommandException(ExitCode.Refused, unfit);
        return new(terms, believed, true);
    }

    private static CommandException TrustsForNothing => CommandException.BadInput("--trust is for --part and --state-first: a full copy checks every change itself, and needs no trusted key");
}
