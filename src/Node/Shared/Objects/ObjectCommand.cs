using System.Text.Json.Nodes;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Shared parts of the commands that work on one object: the OBJECT argument, <c>--child</c>, opening the object, and printing the written entry.
/// </summary>
internal static class ObjectCommand
{
    public static Argument<string> ObjectArgument() => new("OBJECT") { Description = "Name, id, or the first 6 or more characters of an id" };

    public static Option<string?> ChildOption() => new("--child") { Description = "Use the nested object with this id", HelpName = "ID" };

    /// <summary>
    /// Returns the <c>--at</c> option. Indices in a text or list shift with each edit, so this option says which version the user's indices refer to.
    /// </summary>
    public static Option<string[]> AtOption() => Options.Repeated("--at", "ENTRY",
        "Count indices in the version that you saw: repeat it for each entry of 'frontier' in 'hhs show --json'");

    /// <summary>Returns the version that the entries of <c>--at</c> name, or null if there are no entries.</summary>
    public static Position? ParseVersion(string[] entries) => entries.Length == 0 ? null : Position.Of([.. entries.Select(ParseEntry)]);

    private static ContentHash ParseEntry(string text) => ContentHash.TryParse(text, out var hash)
        ? hash
        : throw CommandException.BadInput($"--at '{text}': expected the {ContentHash.TextLength} characters of an entry, as 'hhs log' shows them");

    /// <summary>Opens the object that the user named, or its nested object if a child id is given.</summary>
    public static async Task<ObjectHandle> OpenAsync(StoredObjects store, string target, string? child)
    {
        ContentHash? childId = null;
        if (child is not null) childId = ObjectNames.TryParse(child, out var parsed) ? parsed : throw ObjectNames.BadIdError(child);
        await store.Home.PlantedNames.RepairAsync(target, store.Warnings is { } report ? report.Warn : null);
        var handle = await store.OpenAsync(new ObjectNames(store.Journal).Resolve(target));
        return childId is { } id ? await handle.NestedAsync(id) : handle;
    }

    /// <summary>Returns true if the user has named a stored group. Call it before the command opens the store.</summary>
    public static bool IsGroup(CommandContext context, string target) => context.HasStore && context.Read(journal =>
        (ObjectNames.TryParse(target, out var id) ? id : new ObjectNames(journal).Find(target)) is { } found && StoredGroups.IsGroup(journal, found));

    /// <summary>Sets up a command that opens an object, writes to it, and prints the result with the entry's hash.</summary>
    /// <param name="command">The command, with its own arguments and options.</param>
    /// <param name="write">Performs the write. Returns the entry's hash, or null to print none, and a description for the user.</param>
    public static Command WithWriteAction(Command command, Func<ParseResult, StoredObjects, ObjectHandle, Task<(ContentHash? Entry, string Done)>> write) =>
        WithWriteAction(command, isLong: _ => false, (parsed, store, handle, _) => write(parsed, store, handle));

    /// <summary>
    /// Sets up a command that opens an object and writes to it.
    /// If <paramref name="isLong"/> returns true for the given options, the write can be cancelled with Ctrl-C.
    /// </summary>
    public static Command WithWriteAction(
        Command command,
        Func<ParseResult, bool> isLong,
        Func<ParseResult, StoredObjects, ObjectHandle, CancellationToken, Task<(ContentHash? Entry, string Done)>> write)
    {
        var target = ObjectArgument();
        var child = ChildOption();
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

/// <summary>Resolves local names and id prefixes to objects, and assigns local names.</summary>
internal sealed class ObjectNames(IJournal journal)
{
    private readonly LocalNames _names = new(journal);

    /// <summary>Gets all local names with their objects, in ordinal order.</summary>
    public IReadOnlyList<(string Name, ContentHash Id)> All => _names.All;

    /// <summary>Returns the names of an object, separated by commas, or an empty text if it has none.</summary>
    public string Of(ContentHash id) => string.Join(", ", All.Where(n => n.Id == id).Select(n => n.Name));

    /// <summary>Throws if a name is invalid, or belongs to an object other than <paramref name="id"/>.</summary>
    public void RequireFree(string name, ContentHash? id = null)
    {
        if (LocalNames.WhyInvalid(name) is { } error) throw CommandException.BadInput(error);
        if (_names.TryFind(name, out var owner) && owner != id)
            throw new CommandException(ExitCode.Refused, $"the name '{name}' belongs to object {owner} already: choose another one");
    }

    /// <summary>Gives an object a name, and stores that name durably.</summary>
    public void Assign(string name, ContentHash id)
    {
        lock (NamingLock)
        {
            RequireFree(name, id);
            if (!_names.TryFind(name, out _)) _names.Assign(name, id);
        }
    }

    /// <summary>
    /// Renames an object. If <paramref name="typedName"/> is one of the object's names, only that name is replaced.
    /// If the user typed an id instead, all of the object's names are replaced.
    /// </summary>
    public void Rename(string typedName, ContentHash id, string newName)
    {
        Assign(newName, id);
        string[] old = [.. All.Where(named => named.Id == id).Select(named => named.Name)];
        string[] same = [.. old.Where(each => NameNormalizer.AreSame(each, typedName))];
        foreach (string other in (same.Length > 0 ? same : old).Where(each => !NameNormalizer.AreSame(each, newName))) _names.Remove(other);
    }

    /// <summary>Returns the object that matches a name, an id, or the prefix of an id. Throws if the store has no such object.</summary>
    public ContentHash Resolve(string text)
    {
        // Try the text as a full id first. That is safe, because a name is never a valid id.
        // It also avoids listing all objects, which is slow in a database with thousands of them.
        if (TryParse(text, out var id))
        {
            bool isStored = journal.BytesOf(id) > 0 || new StoredPart(journal, id).Terms is not null;
            if (isStored) return id;
            throw CommandException.NotFound($"object {id} is not here. 'hhs list' shows your objects, and 'hhs join {id} --peer ...' downloads this one");
        }
        if (Find(text) is { } found) return found;
        if (text.Length >= ContentHash.TextLength) throw BadIdError(text);
        throw CommandException.NotFound(
            $"no object here has the name '{text}', or an id that begins with it (give at least {PrefixLengthMin} characters). 'hhs list' shows your objects");
    }

    /// <summary>Returns the stored object that has this name or id prefix, or null if there is none. Throws if the prefix is ambiguous.</summary>
    public ContentHash? Find(string text)
    {
        if (_names.TryFind(text, out var named)) return named;
        if (text.Length is < PrefixLengthMin or >= ContentHash.TextLength) return null;
        var all = journal.ReplicatedObjects().Select(o => o.ObjectId).Union(StoredPart.All(journal));
        ContentHash[] matching = [.. all.Where(id => id.ToString().StartsWith(NameNormalizer.Clean(text), StringComparison.Ordinal))];
        return matching switch
        {
            [var only] => only,
            [] => null,
            _ => throw CommandException.BadInput($"'{text}' is ambiguous: {string.Join(", ", matching.Select(m => m.ToString()))}"),
        };
    }

    /// <summary>Parses an object id, ignoring invisible characters that come with text copied from a web page or a chat.</summary>
    /// <remarks>The whole line that <c>hhs create</c> prints is accepted too: the id, two spaces and a name.</remarks>
    public static bool TryParse(string text, out ContentHash id)
    {
        bool hasName = text.IndexOf("  ", StringComparison.Ordinal) == ContentHash.TextLength;
        return ContentHash.TryParse(NameNormalizer.Clean(hasName ? text[..ContentHash.TextLength] : text), out id);
    }

    /// <summary>Returns the error for a text that is not a valid object id.</summary>
    public static CommandException BadIdError(string text) =>
        CommandException.BadInput($"'{Values.Excerpt(text)}' is not an object id: "
            + $"expected {ContentHash.TextLength} characters of Base64, as 'hhs list' shows them");

    /// <summary>Returns the create payload of a stored object. Throws if the object's first entry cannot be read.</summary>
    public static Literal.Map ReadCreatePayload(IJournal journal, ContentHash id)
    {
        if (journal.TryReadPayload(id, id, out var json) && LiteralReader.TryRead(json.Span, out var literal, out _) && literal is Literal.Map map)
            return map;
        if (new StoredPart(journal, id).Head?.Create.Payload is Literal.Map ofPart) return ofPart;
        throw new CommandException(ExitCode.Store,
            $"the first entry of object {id} is damaged. Run 'hhs verify', then download the object again with 'hhs join {id} --peer ...'");
    }

    public const int PrefixLengthMin = 6;
    private static readonly Lock NamingLock = new();   // The lock is needed because a running node executes several commands at once.
}
