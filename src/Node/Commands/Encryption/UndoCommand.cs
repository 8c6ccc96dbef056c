using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Sealed;

namespace Hhs.Node.Commands.Members;

/// <c>hhs members OBJECT undo</c>: cancels membership changes that a thief or a malicious manager made, as if they had never been written.
internal static class UndoCommand
{
    public static Command Make(Argument<string> target)
    {
        var what = new Argument<string[]>("KEYID or ENTRY")
        {
            Description = "The user or device that made the changes, or single changes. Without it, all changes that can be undone are listed",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var yes = new Option<bool>("--yes") { Description = "Do it. Without this, you only see a preview" };
        var words = new Option<bool>("--words") { Description = "Ask for your recovery phrase, to restore the changes of a device that was revoked with it" };
        var texts = new Option<bool>("--texts") { Description = "With the ENTRY of a removal: restore only what the user wrote. The user stays removed" };
        var command = new Command("undo", "Undo changes to the list of users. Shows first what is restored and what is lost")
        {
            what, yes, words, texts,
        };
        command.SetAction((parsed, cancel) => RunAsync(
            new(parsed), new(parsed.GetValue(target)!, parsed.GetValue(what)!, parsed.GetValue(yes), parsed.GetValue(words), parsed.GetValue(texts)), cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, Asked asked, CancellationToken cancel)
    {
        if (asked.IsForTexts && asked.AsksWords) throw CommandException.BadInput("--texts is for a removed user, --words for a revoked device: give only one");
        var by = asked.AsksWords ? new MemberSecret(PersonInput.ReadWords(context.Report)) : null;
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, asked.Target, null);
        var people = await People.OfAsync(handle);
        var undoing = new MemberChangeUndo(store.Journal, store.Identity, handle);
        var all = undoing.All();
        if (asked.What.Length == 0) return Show(context.Report, all, people);
        var ids = undoing.DecisionsOf(asked.What.Select(text => IdOf(text, people)));
        var meant = asked.IsForTexts ? [.. all.Where(one => ids.Contains(one.Entry))] : Meant(all, ids, asked);
        if (asked.IsForTexts && meant.Any(one => one.TakesWords)) throw NeedsWords();
        var comes = asked.IsForTexts ? await undoing.RestoreTextsAsync(ids, asked.IsMeant, cancel)
            : await undoing.UndoAsync([.. meant.Select(one => one.Entry)], asked.IsMeant, by, cancel);
        if (!context.Report.Json && meant.Count > 0) Show(context.Report, meant, people);
        Tell(context.Report, comes, asked, people);
        return ExitCode.Ok;
    }

    private static ContentHash IdOf(string text, People people)
    {
        if (ObjectNames.TryParse(text, out var id)) return id;
        return people.Find(text)?.Hash
            ?? throw CommandException.BadInput($"'{text}' is neither a key id nor an entry (44 characters of Base64), nor a name that you gave");
    }

    // Returns the changes that the arguments select. Each argument must match a change, because a mistyped one among several would appear to be undone.
    private static List<MemberChangeUndo.Undoable> Meant(IReadOnlyList<MemberChangeUndo.Undoable> all, IReadOnlyList<ContentHash> ids, Asked asked)
    {
        foreach (var id in ids)
        {
            var its = all.Where(one => IsOf(one, id)).ToList();
            if (its.Count == 0)
                throw CommandException.NotFound($"there is nothing to undo for {id}: 'hhs members {asked.Target} undo' shows who has changed what");
            if (!asked.AsksWords && its.TrueForAll(one => one.TakesWords)) throw NeedsWords();
        }
        return [.. all.Where(one => (asked.AsksWords || !one.TakesWords) && ids.Any(id => IsOf(one, id)))];

        static bool IsOf(MemberChangeUndo.Undoable one, ContentHash id) => one.Entry == id || one.Person == id.ToString() || one.Author == id.ToString();
    }

    private static CommandException NeedsWords() =>
        CommandException.BadInput("restoring the changes of a revoked device needs your recovery phrase: add --words");

    private static int Show(Report report, IReadOnlyList<MemberChangeUndo.Undoable> entries, People people)
    {
        if (!report.Json && entries.Count == 0) Console.Out.WriteLine("there are no changes that can be undone");
        else if (!report.Json) report.Table(["entry", "by", "change"],
            entries.Select(one => (string[])[one.Entry.ToString(), Full(one.Person), string.Join("; ", one.Changes.Select(change => TextOf(change, Full)))]));
        foreach (var one in entries.Where(_ => report.Json))
            report.Write(() => new JsonObject
            {
                ["entry"] = one.Entry.ToString(), ["by"] = one.Person, ["device"] = one.Author,
                ["says"] = JsonLine.Array(one.Changes, change => TextOf(change, key => key)),
            }, () => "");
        return ExitCode.Ok;

        string Full(string key) => people.Full(KeyId.Parse(key));
    }

    private static void Tell(Report report, MemberUndo comes, Asked asked, People people)
    {
        var now = comes.Before.ToDictionary(one => one.Person);
        var then = comes.After.ToDictionary(one => one.Person);
        var changed = now.Keys.Union(then.Keys)
            .Select(person => (Id: person, Before: now.GetValueOrDefault(person), After: then.GetValueOrDefault(person)))
            .Where(one => MemberTable.May(one.Before) != MemberTable.May(one.After)).OrderBy(one => one.Id.ToString(), StringComparer.Ordinal).ToList();
        bool isDone = comes.Entry is not null;
        string verb = isDone ? "" : "would ";
        report.Write(() => new JsonObject
        {
            ["done"] = isDone, ["undone"] = JsonLine.Array(comes.Undone, entry => entry.ToString()), ["back"] = comes.Back.Count, ["gone"] = comes.Gone.Count,
            ["members"] = new JsonArray([.. changed.Select(one => new JsonObject
            {
                ["person"] = one.Id.ToString(), ["before"] = MemberTable.RightOf(one.Before), ["after"] = MemberTable.RightOf(one.After),
                ["shutOut"] = one.After?.IsShutOut == true,
            })]),
            ["entry"] = comes.Entry?.ToString(), ["writers"] = JsonLine.Array(comes.Writers, person => person.ToString()),
            ["reopened"] = JsonLine.Array(comes.Reopened, link => link.ToString()),
        }, () => string.Join('\n', Lines()));

        IEnumerable<string> Lines()
        {
            yield return "";
            if (comes.Undone.Count == 0)
            {
                yield return "Nothing is changed: this entry alone hides no text on this device. Sync first, or name all removals of that user.";
                yield break;
            }
            yield return isDone ? "Undone:" : "Nothing is changed yet: --yes does it, with this result:";
            foreach (var (id, before, after) in changed) yield return $"  {people.Full(id)} may {MemberTable.May(after)} (before: {MemberTable.May(before)})";
            foreach (var link in comes.Reopened) yield return $"  the invitation {link} is open again";
            yield return $"  {comes.Back.Count} writes {verb}count again, and {comes.Gone.Count} {(isDone ? "are" : "would be")} ignored";
            foreach (var writer in comes.Writers) yield return $"  texts by {people.Full(writer)} {verb}come back";
            if (asked.IsForTexts && changed.Count == 0) yield return "  removed users stay removed, and get no key";
            if (asked.IsForTexts && isDone) yield return $"For texts that arrive later: 'hhs members {asked.Target} undo {comes.Entry} --texts'.";
            if (!isDone && changed.Exists(one => one.Before is null && comes.Writers.Contains(one.Id)))
                yield return "A user who comes back can read all that was written since. With --texts only the texts come back.";
        }
    }

    private static string TextOf(Change change, Func<string, string> shown) => change switch
    {
        Change.Closes => "closes a link",
        Change.Gives(var person, var right) => $"lets {shown(person)} {Change.NameOf(right)}",
        Change.Opens opens => $"opens a link, to {Change.NameOf(opens.Right)}",
        Change.Strikes(var strike) => $"removes the device {shown(strike.Device)}",
        Change.Takes(var person, var right) => $"has {shown(person)} {Change.NameOf(right)} no more",
        _ => throw new System.Diagnostics.UnreachableException(change.GetType().Name),
    };

    private sealed record Asked(string Target, string[] What, bool IsMeant, bool AsksWords, bool IsForTexts);
}
