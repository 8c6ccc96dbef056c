using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs members OBJECT undo</c>: cancels membership changes that a thief or a malicious manager made, as if they had never been written.
internal static class MembersUndoCommand
{
    public static Command Make(Argument<string> target)
    {
        var selectors = new Argument<string[]>("KEYID or ENTRY")
        {
            Description = "The user or device that made the changes, or single changes. Without it, all changes that can be undone are listed",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var yes = new Option<bool>("--yes") { Description = "Do it. Without this, you only see a preview" };
        var words = new Option<bool>("--words") { Description = "Ask for your recovery phrase, to restore the changes of a device that was revoked with it" };
        var texts = new Option<bool>("--texts") { Description = "With the ENTRY of a removal: restore only what the user wrote. The user stays removed" };
        var command = new Command("undo", "Undo changes to the list of users. Shows first what is restored and what is lost")
        {
            selectors, yes, words, texts,
        };
        command.SetAction((parsed, cancel) => RunAsync(
            new(parsed),
            new(parsed.GetValue(target)!, parsed.GetValue(selectors)!, parsed.GetValue(yes), parsed.GetValue(words), parsed.GetValue(texts)), cancel));
        return command;
    }

    private static async Task<int> RunAsync(CommandContext context, UndoRequest request, CancellationToken cancel)
    {
        if (request.IsForTexts && request.UsesPhrase)
            throw CommandException.BadInput("--texts is for a removed user, --words for a revoked device: give only one");
        var secret = request.UsesPhrase ? new MemberSecret(RecoveryPhraseInput.ReadPhrase(context.Report)) : null;
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, request.Target, null);
        NotForGroups.MembersUndo.Check(store.Journal, handle.Root);
        var people = await PersonNames.OfAsync(handle);
        var undo = new MemberChangeUndo(store.Journal, store.Identity, handle);
        var all = undo.All();
        if (request.Selectors.Length == 0) return Show(context.Report, all, people);
        var ids = undo.DecisionsOf(request.Selectors.Select(text => IdOf(text, people)));
        var selected = request.IsForTexts ? [.. all.Where(one => ids.Contains(one.Entry))] : SelectChanges(all, ids, request);
        if (request.IsForTexts && selected.Any(one => one.NeedsRecoveryPhrase)) throw NeedsPhraseError();
        var outcome = request.IsForTexts ? await undo.RestoreTextsAsync(ids, request.IsConfirmed, cancel)
            : await undo.UndoAsync([.. selected.Select(one => one.Entry)], request.IsConfirmed, secret, cancel);
        if (!context.Report.Json && selected.Count > 0) Show(context.Report, selected, people);
        PrintOutcome(context.Report, outcome, request, people);
        return ExitCode.Ok;
    }

    private static ContentHash IdOf(string text, PersonNames people)
    {
        if (ObjectNames.TryParse(text, out var id)) return id;
        return people.Find(text)?.Hash
            ?? throw CommandException.BadInput($"'{text}' is neither a key id nor an entry (44 characters of Base64), nor a name that you gave");
    }

    // Returns the membership changes that the user selected, by entry hash, user or device. Throws if any of `ids` matches no change.
    // Otherwise a mistyped id would be skipped silently, and the user would believe that its change was undone.
    // Without the recovery phrase, changes that need it are left out. It throws if an id matches only such changes.
    private static List<MemberChangeUndo.Undoable> SelectChanges(IReadOnlyList<MemberChangeUndo.Undoable> all,
        IReadOnlyList<ContentHash> ids, UndoRequest request)
    {
        foreach (var id in ids)
        {
            var matches = all.Where(one => IsOf(one, id)).ToList();
            if (matches.Count == 0)
                throw CommandException.NotFound($"there is nothing to undo for {id}: 'hhs members {request.Target} undo' shows who has changed what");
            if (!request.UsesPhrase && matches.TrueForAll(one => one.NeedsRecoveryPhrase)) throw NeedsPhraseError();
        }
        return [.. all.Where(one => (request.UsesPhrase || !one.NeedsRecoveryPhrase) && ids.Any(id => IsOf(one, id)))];

        static bool IsOf(MemberChangeUndo.Undoable one, ContentHash id) => one.Entry == id || one.Person == id.ToString() || one.Author == id.ToString();
    }

    private static CommandException NeedsPhraseError() =>
        CommandException.BadInput("restoring the changes of a revoked device needs your recovery phrase: add --words");

    private static int Show(Report report, IReadOnlyList<MemberChangeUndo.Undoable> entries, PersonNames people)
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

        string Full(string key) => people.NameWithKey(KeyId.Parse(key));
    }

    private static void PrintOutcome(Report report, MemberUndo outcome, UndoRequest request, PersonNames people)
    {
        var membersBefore = outcome.Before.ToDictionary(one => one.Person);
        var membersAfter = outcome.After.ToDictionary(one => one.Person);
        var changed = membersBefore.Keys.Union(membersAfter.Keys)
            .Select(person => (Id: person, Before: membersBefore.GetValueOrDefault(person), After: membersAfter.GetValueOrDefault(person)))
            .Where(one => MemberTable.RoleText(one.Before) != MemberTable.RoleText(one.After)).OrderBy(one =>
                one.Id.ToString(), StringComparer.Ordinal).ToList();
        bool isDone = outcome.Entry is not null;
        string verb = isDone ? "" : "would ";
        report.Write(() => new JsonObject
        {
            ["done"] = isDone, ["undone"] = JsonLine.Array(outcome.Undone, entry => entry.ToString()),
            ["back"] = outcome.Back.Count, ["gone"] = outcome.Gone.Count,
            ["members"] = new JsonArray([.. changed.Select(one => new JsonObject
            {
                ["person"] = one.Id.ToString(), ["before"] = MemberTable.RightOf(one.Before), ["after"] = MemberTable.RightOf(one.After),
                ["shutOut"] = one.After?.IsShutOut == true,
            })]),
            ["entry"] = outcome.Entry?.ToString(), ["writers"] = JsonLine.Array(outcome.Writers, person => person.ToString()),
            ["reopened"] = JsonLine.Array(outcome.Reopened, link => link.ToString()),
        }, () => string.Join('\n', Lines()));

        IEnumerable<string> Lines()
        {
            yield return "";
            if (outcome.Undone.Count == 0)
            {
                yield return "Nothing is changed: this entry alone hides no text on this device. Sync first, or name all removals of that user.";
                yield break;
            }
            yield return isDone ? "Undone:" : "Nothing is changed yet: --yes does it, with this result:";
            foreach (var (id, before, after) in changed)
                yield return $"  {people.NameWithKey(id)} may {MemberTable.RoleText(after)} (before: {MemberTable.RoleText(before)})";
            foreach (var link in outcome.Reopened) yield return $"  the invitation {link} is open again";
            yield return $"  {outcome.Back.Count} writes {verb}count again, and {outcome.Gone.Count} {(isDone ? "are" : "would be")} ignored";
            foreach (var writer in outcome.Writers) yield return $"  texts by {people.NameWithKey(writer)} {verb}come back";
            if (request.IsForTexts && changed.Count == 0) yield return "  removed users stay removed, and get no key";
            if (request.IsForTexts && isDone) yield return $"For texts that arrive later: 'hhs members {request.Target} undo {outcome.Entry} --texts'.";
            if (!isDone && changed.Exists(one => one.Before is null && outcome.Writers.Contains(one.Id)))
                yield return "A user who comes back can read all that was written since. With --texts only the texts come back.";
        }
    }

    private static string TextOf(AccessChange change, Func<string, string> formatKey) => change switch
    {
        AccessChange.Closes => "closes a link",
        AccessChange.GrantRight(var person, var right) => $"lets {formatKey(person)} {AccessChange.NameOf(right)}",
        AccessChange.OpenLink opens => $"opens a link, to {AccessChange.NameOf(opens.Right)}",
        AccessChange.Strikes(var strike) => $"removes the device {formatKey(strike.Device)}",
        AccessChange.Takes(var person, var right) => $"has {formatKey(person)} {AccessChange.NameOf(right)} no more",
        _ => throw new System.Diagnostics.UnreachableException(change.GetType().Name),
    };

    private sealed record UndoRequest(string Target, string[] Selectors, bool IsConfirmed, bool UsesPhrase, bool IsForTexts);
}
