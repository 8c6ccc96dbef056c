using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Node.Commands;

/// <summary>Parts that commands on one object share: its argument, <c>--child</c>, opening it, telling the entry written.</summary>
internal static class ObjectCommand
{
    public static Argument<string> Target() => new("OBJECT") { Description = "Name, id, or the first 6 or more characters of an id" };

    public static Option<string?> Child() => new("--child") { Description = "Use the nested object with this id", HelpName = "ID" };

    /// <summary>The option that says in which version the indices of a command were counted.</summary>
    public static Option<string[]> CountedAt() => Options.Repeated("--at", "ENTRY",
        "Count indices in the version that you saw: repeat it for each entry of 'frontier' in 'hhs show --json'");

    /// <summary>The version that <c>--at</c> names; null without it.</summary>
    public static Position? Version(string[] entries) => entries.Length == 0 ? null : Position.Of([.. entries.Select(EntryAt)]);

    private static ContentHash EntryAt(string text) => ContentHash.TryParse(text, out var hash)
        ? hash
        : throw CommandException.BadInput($"--at '{text}': expected the {ContentHash.TextLength} characters of an entry, as 'hhs log' shows them");

    /// <summary>Opens the object, or what is nested in it.</summary>
    public static async Task<ObjectHandle> OpenAsync(StoredObjects store, string target, string? child)
    {
        ContentHash? childId = null;
        if (child is not null) childId = ObjectNames.TryParse(child, out var parsed) ? parsed : throw ObjectNames.BadId(child);
        var handle = await store.OpenAsync(new ObjectNames(store.Journal).Resolve(target));
        return childId is { } id ? await handle.NestedAsync(id) : handle;
    }

    /// <summary>Lets a command write one entry, and tells which.</summary>
    /// <param name="command">The command, with what else it takes.</param>
    /// <param name="write">Writes; answers the entry and what was done, for a person.</param>
    public static Command Writing(Command command, Func<ParseResult, StoredObjects, ObjectHandle, Task<(ContentHash? Entry, string Done)>> write) =>
        Writing(command, isLong: _ => false, (parsed, store, handle, _) => write(parsed, store, handle));

    /// <summary>The same for a command that can take long with some options, and then ends on Ctrl-C.</summary>
    public static Command Writing(
        Command command,
        Func<ParseResult, bool> isLong,
        Func<ParseResult, StoredObjects, ObjectHandle, CancellationToken, Task<(ContentHash? Entry, string Done)>> write)
    {
        var target = Target();
        var child = Child();
        command.Arguments.Insert(0, target);
        command.Options.Add(child);
        command.SetAction(async (parsed, cancel) =>
        {
            var context = new CommandContext(parsed);
            await using var store = await context.OpenStoredAsync(isSerial: !isLong(parsed));
            var handle = await OpenAsync(store, parsed.GetValue(target)!, parsed.GetValue(child));
            var (entry, done) = await EndedAccess.WriteAsync(store, handle, () => write(parsed, store, handle, cancel));
            context.Report.Write(() => new JsonObject { ["done"] = done, ["entry"] = entry?.ToString() }, () => entry is null ? done : $"{done}  {entry}");
            return ExitCode.Ok;
        });
        return command;
    }
}

/// <summary>Names of objects as people type them: local names, and prefixes of ids.</summary>
internal sealed class ObjectNames(IJournal journal)
{
    private readonly LocalNames _names = new(journal);

    /// <summary>The names that objects have here, in ordinal order.</summary>
    public IReadOnlyList<(string Name, ContentHash Id)> All => _names.All;

    /// <summary>The names of one object, for a table; empty if it has none.</summary>
    public string Of(ContentHash id) => string.Join(", ", All.Where(n => n.Id == id).Select(n => n.Name));

    /// <summary>Refuses a name that cannot be given, or that another object has.</summary>
    public void RequireFree(string name, ContentHash? id = null)
    {
        if (LocalNames.WhyNot(name) is { } why) throw CommandException.BadInput(why);
        if (_names.TryFind(name, out var taken) && taken != id)
            throw new CommandException(ExitCode.Refused, $"the name '{name}' belongs to object {taken} already: choose another one");
    }

    /// <summary>Gives an object a name, durably.</summary>
    public void Give(string name, ContentHash id)
    {
        lock (Naming)
        {
            RequireFree(name, id);
            if (!_names.TryFind(name, out _)) _names.Give(name, id);
        }
    }

    /// <summary>Gives an object another name, in the place of the one that it was found by; of one that was found by its id, in the place of all.</summary>
    public void Change(string found, ContentHash id, string name)
    {
        Give(name, id);
        string[] old = [.. All.Where(named => named.Id == id).Select(named => named.Name)];
        string[] same = [.. old.Where(each => Accents.AreSame(each, found))];
        foreach (string other in (same.Length > 0 ? same : old).Where(each => !Accents.AreSame(each, name))) _names.Take(other);
    }

    /// <summary>The object that is meant by a name, an id, or the beginning of one.</summary>
    public ContentHash Resolve(string text)
    {
        // No name is an id. An id is looked up by itself: listing a database with thousands of objects would slow each command.
        if (TryParse(text, out var id))
        {
            bool isHere = journal.BytesOf(id) > 0 || new StoredPart(journal, id).Terms is not null;
            if (isHere) return id;
            throw CommandException.NotFound($"object {id} is not here. 'hhs list' shows your objects, and 'hhs join {id} --peer ...' downloads this one");
        }
        if (Find(text) is { } found) return found;
        if (text.Length >= ContentHash.TextLength) throw BadId(text);
        throw CommandException.NotFound(
            $"no object here has the name '{text}', or an id that begins with it (give at least {PrefixLengthMin} characters). 'hhs list' shows your objects");
    }

    /// <summary>The object here with a name, or with an id that begins so; null if there is none.</summary>
    public ContentHash? Find(string text)
    {
        if (_names.TryFind(text, out var named)) return named;
        if (text.Length is < PrefixLengthMin or >= ContentHash.TextLength) return null;
        var all = journal.Objects.Select(o => o.ObjectId).Union(StoredPart.All(journal));
        ContentHash[] matching = [.. all.Where(id => id.ToString().StartsWith(Accents.Seen(text), StringComparison.Ordinal))];
        return matching switch
        {
            [var only] => only,
            [] => null,
            _ => throw CommandException.BadInput($"'{text}' is ambiguous: {string.Join(", ", matching.Select(m => m.ToString()))}"),
        };
    }

    /// <summary>Reads an id, with what comes along when it is copied from a page or a chat.</summary>
    /// <remarks>The line that <c>hhs create</c> prints will do: two spaces and a name follow the id there.</remarks>
    public static bool TryParse(string text, out ContentHash id)
    {
        bool hasName = text.IndexOf("  ", StringComparison.Ordinal) == ContentHash.TextLength;
        return ContentHash.TryParse(Accents.Seen(hasName ? text[..ContentHash.TextLength] : text), out id);
    }

    /// <summary>Why a text that should be an id is none.</summary>
    public static CommandException BadId(string text) =>
        CommandException.BadInput($"'{Values.Excerpt(text)}' is not an object id: "
            + $"expected {ContentHash.TextLength} characters of Base64, as 'hhs list' shows them");

    /// <summary>The create payload of an object in the store.</summary>
    public static Literal.Map CreatePayload(IJournal journal, ContentHash id)
    {
        if (journal.TryReadPayload(id, id, out var json) && LiteralReader.TryRead(json.Span, out var literal, out _) && literal is Literal.Map map)
            return map;
        if (new StoredPart(journal, id).Head?.Create.Payload is Literal.Map ofPart) return ofPart;
        throw new CommandException(ExitCode.Store,
            $"the first entry of object {id} is damaged. Run 'hhs verify', then download the object again with 'hhs join {id} --peer ...'");
    }

    public const int PrefixLengthMin = 6;
    private static readonly Lock Naming = new();   // a node carries out several commands at once
}
