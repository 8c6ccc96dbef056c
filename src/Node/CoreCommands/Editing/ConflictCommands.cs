using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Node;

/// <c>hhs conflicts</c> and <c>hhs resolve</c>: list the conflicts between concurrent changes, and choose the value to keep.
internal static class ConflictCommands
{
    public static Command Conflicts()
    {
        var target = ObjectCommand.ObjectArgument();
        var child = ObjectCommand.ChildOption();
        var command = new Command("conflicts", "List the conflicts between concurrent changes") { target, child };
        command.SetAction((parsed, _) => ListAsync(new(parsed), parsed.GetValue(target)!, parsed.GetValue(child)));
        return command;
    }

    public static Command Resolve()
    {
        var words = new Argument<string[]>("CHOICE")
        {
            Description = "Number or entry of the value to keep, as 'hhs conflicts' shows it. "
                + "For a space: a transaction, as 'hhs review' shows it, then retry or dismiss",
            Arity = new ArgumentArity(1, 2),
        };
        var subject = new Option<string?>("--subject") { Description = "Which conflict, if there are several, as 'hhs conflicts' shows it", HelpName = "TEXT" };
        var command = new Command("resolve", "Resolve a conflict, or retry or dismiss a transaction that was rolled back") { words, subject };
        return ObjectCommand.WithWriteAction(command, async (parsed, store, handle) =>
        {
            if (TypeNames.IsSpace(handle.TypeId))
                return await ReviewCommand.ResolveAsync(await SpaceCommand.OpenAsync(handle), parsed.GetValue(words)!, new CommandContext(parsed).Report);
            string choice = ParseChoice(parsed.GetValue(words)!);
            var all = await handle.ConflictsAsync();
            string? subjectFilter = parsed.GetValue(subject);
            var matching = subjectFilter is null ? all : [.. all.Where(c => Subject(c) == subjectFilter)];
            if (matching.Count == 0 && subjectFilter is null) throw CommandException.NotFound("nothing is in conflict");
            if (matching.Count == 0) throw CommandException.NotFound($"nothing about '{subjectFilter}' is in conflict: 'hhs conflicts' lists the conflicts");
            if (matching.Count > 1)
            {
                string subjects = string.Join(", ", matching.Select(Subject));
                throw CommandException.BadInput($"there are {matching.Count} conflicts: say which with --subject ({subjects})");
            }
            int index = IsEntry(choice) ? IndexOfEntry(matching[0], choice) : await IndexOfNumberAsync(store, handle, matching[0], choice);
            return (await handle.ResolveAsync(matching[0], index), $"kept {CandidateDisplay.Text(matching[0].Candidates[index])}");
        });
    }

    private static string ParseChoice(string[] words) => words is [var text] && (IsEntry(text) || NumberOf(text) >= 1) ? text
        : throw CommandException.BadInput(
            $"CHOICE must be a whole number such as 1 or 2, or an entry, as 'hhs conflicts' shows them: '{string.Join(' ', words)}' is not");

    private static bool IsEntry(string choice) => choice.Length >= EntryLengthMin;

    private static int NumberOf(string choice) =>
        int.TryParse(choice, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) ? number : 0;

    private static int IndexOfEntry(Conflict conflict, string entry)
    {
        var matching = conflict.Candidates.Index().Where(each => each.Item.Entry.ToString().StartsWith(entry, StringComparison.Ordinal)).ToList();
        if (matching is [var only]) return only.Index;
        throw CommandException.BadInput($"'{Values.Excerpt(entry)}' is not the entry of a conflicting value: 'hhs conflicts' shows them");
    }

    private static async Task<int> IndexOfNumberAsync(StoredObjects store, ObjectHandle handle, Conflict conflict, string choice)
    {
        if (new ConflictListings(store.Journal).VersionOf(handle.Id) is { } listedVersion && await HasChangedAsync(handle, conflict, listedVersion))
        {
            throw new CommandException(ExitCode.Refused,
                "nothing is resolved: the conflicting values have changed since 'hhs conflicts' numbered them. Run it again");
        }
        int number = NumberOf(choice), count = conflict.Candidates.Count;
        return number <= count ? number - 1 : throw CommandException.BadInput($"there is no value {number}: choose 1 to {count}");
    }

    private static async Task<bool> HasChangedAsync(ObjectHandle handle, Conflict current, Position listedVersion)
    {
        try
        {
            var listed = (await handle.ConflictsAsync(listedVersion)).FirstOrDefault(conflict => Subject(conflict) == Subject(current));
            return listed is not null && !listed.Candidates.Select(each => each.Entry).SequenceEqual(current.Candidates.Select(each => each.Entry));
        }
        // The version at which the conflicts were listed is no longer stored, so assume that they have changed.
        // This happens if a partial copy has switched to a newer snapshot, or the object was downloaded again.
        catch (HhsException)
        {
            return true;
        }
    }

    private static async Task<int> ListAsync(CommandContext context, string target, string? child)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await ObjectCommand.OpenAsync(store, target, child);
        var version = (await handle.StatusAsync()).Frontier;
        var conflicts = TypeNames.IsSpace(handle.TypeId) ? await OfSpaceAsync(handle) : await handle.ConflictsAsync(version);
        if (conflicts.Count > 0 && !TypeNames.IsSpace(handle.TypeId)) new ConflictListings(store.Journal).Save(handle.Id, version);
        if (context.Report.Json)
        {
            foreach (var conflict in conflicts) context.Report.Write(() => Json(conflict), () => "");
            return ExitCode.Ok;
        }
        if (conflicts.Count == 0) Console.Out.WriteLine("nothing is in conflict");
        else context.Report.Table(["subject", "choice", "value", "author", "entry"], [.. conflicts.SelectMany(RowsOf)]);
        foreach (var sameHint in conflicts.Where(conflict => conflict.Hint is not null).GroupBy(conflict => conflict.Hint))
            Console.Out.WriteLine(
                $"{Report.Visible(Subject(sameHint.First()))}{(sameHint.Skip(1).Any() ? $" and {sameHint.Count() - 1} more" : "")}: {sameHint.Key}");
        return ExitCode.Ok;
    }

    // Returns the conflicts of all objects in a space. Each conflict's subject (such as a field name) is prefixed with the object's name, as in "seats/12".
    private static async Task<IReadOnlyList<Conflict>> OfSpaceAsync(ObjectHandle space)
    {
        var all = await space.AskAsync<IReadOnlyList<MemberConflict>>(new SpaceMessages.Conflicts());
        return [.. all.Select(each => each.Conflict with { Subject = $"{each.Member.Name}/{each.Conflict.Subject}".TrimEnd('/') })];
    }

    private static JsonObject Json(Conflict conflict) =>
        new() { ["subject"] = Subject(conflict), ["candidates"] = JsonLine.Array(conflict.Candidates, CandidateDisplay.Json), ["hint"] = conflict.Hint };

    private static IEnumerable<string[]> RowsOf(Conflict conflict)
    {
        foreach (var (i, each) in conflict.Candidates.Index())
        {
            string choice = i == ConflictWinner.Index.GetOffset(conflict.Candidates.Count) ? $"{i + 1} (shown)" : $"{i + 1}";
            yield return [Report.Visible(Subject(conflict)), choice, CandidateDisplay.Text(each), each.Author ?? "", each.Entry.ToString()];
        }
    }

    // Returns the text that says what is in conflict, such as a field name.
    // For a conflict in a nested object, the ids on the path to that object come first, separated by slashes.
    private static string Subject(Conflict conflict) =>
        string.Join('/', conflict.Path.Select(id => id.ToString()).Append(conflict.Subject).Where(part => part.Length > 0));

    private const int EntryLengthMin = 8;
}
